// The part `crashes`: runs the model test with a journal, and replays the journal on a simulated
// disk. After each event, it opens what each model of the disk may leave, and compares it with the
// model.
//
// A seed has several openings. Some end early, as if the process was killed. The next one then
// recovers from files that are not completely synced, so crashes during recovery are also tested.
//
// The part `kills` kills real processes.
#include <set>

#include "storage/env/frame_codec.h"
#include "tests/integration/model/runner.h"
#include "tests/soak/disk.h"
#include "tests/soak/parts.h"
#include "tests/soak/tally.h"

namespace grape::soak {
namespace {

using model::Kind;
using model::Mismatch;
using model::Random;

constexpr uint64_t kOpenings = 4;
constexpr uint64_t kCasesPerEvent = 10;  // the last digit of a case is its model

bool contains(std::string_view text, std::string_view part) {
    return text.find(part) != std::string_view::npos;
}

// Whether the engine has reported damage, instead of giving a wrong answer.
bool reports_damage(const Mismatch& mismatch) {
    const std::string corrupt = model::describe(base::Status::make_corrupt(""));
    return contains(mismatch, "got    " + corrupt) || mismatch.starts_with("verify: ") ||
           mismatch.starts_with("health: ") || mismatch.starts_with("close: ");
}

class Crashes {
  public:
    explicit Crashes(const Job& job)
        : job_(job), key_(job.seed % 2 == 1 ? job.key : ""), random_(job.seed, ~uint64_t{1}) {}
    void run();

  private:
    model::Operation next_operation(const model::World& world);
    Mismatch run_opening(const std::string& path);
    bool replay(const std::vector<Event>& events, size_t count);
    void crash(DiskModel model, uint64_t number);
    uint64_t rot(Image& image, Random& random, std::string& label) const;
    std::optional<uint64_t> recover(const Image& image, bool is_damaged);

    const Job& job_;
    const std::string key_;
    Random random_;
    Disk disk_;
    std::map<uint64_t, model::World> worlds_ = {{0, model::World()}};  // by commit
    uint64_t operation_ = 0, events_ = 0, acknowledged_ = 0, durable_ = 0;
    std::set<size_t> written_;                        // nodes with writes since their last sync
    std::map<size_t, uint64_t> durable_before_sync_;  // by node, at its last sync of writes
    std::map<uint64_t, std::optional<uint64_t>> recovered_;  // last commits by hashes of images
};

// Skips reads and large writes, and prefers the rare operations that write or remove files.
model::Operation Crashes::next_operation(const model::World& world) {
    constexpr size_t kPointsMax = 100;
    static const std::vector<Kind> kRare = {
        Kind::flush,        Kind::flush,        Kind::optimize,         Kind::optimize,
        Kind::create_index, Kind::upsert_batch, Kind::delete_collection};
    const bool wants_rare = world.collections().size() >= 2 && random_.chance(20);
    const Kind rare = random_.pick(kRare);
    for (;; ++operation_) {
        model::Operation operation = model::generate(world, job_.seed, operation_, "");
        const Kind kind = operation.kind;
        const auto* upsert = std::get_if<request::UpsertPoints>(&operation.request.body);
        if (upsert != nullptr && upsert->points.size() > kPointsMax) continue;
        if (wants_rare ? kind == rare : kind <= Kind::rollback_transaction) return operation;
    }
}

// Seeds without background work can be repeated exactly.
Mismatch Crashes::run_opening(const std::string& path) {
    engine::OpenOptions options = model::options_of(random_.bits());
    options.path = path;
    options.key = key_;
    options.background = job_.seed % 8 >= 6;
    model::World world;
    model::Session session(world, job_.seed, "");
    if (Mismatch failed = session.open(options); !failed.empty()) return failed;
    const base::Result<uint64_t> commit = session.last_commit();
    if (!commit.ok() || !worlds_.contains(*commit)) return "open: unknown last commit";
    world = worlds_[*commit];
    worlds_.erase(worlds_.upper_bound(*commit), worlds_.end());
    mark_commit(Event::Kind::acknowledged, *commit);
    for (uint64_t left = random_.between(3, 30); left > 0; --left) {
        const model::Operation operation = next_operation(world);
        const uint64_t before = world.commit();
        Kind kind = Kind::count;
        if (Mismatch failed = session.step(operation_++, &kind); !failed.empty()) return failed;
        worlds_[world.commit()] = world.without_transactions();
        const auto durability = operation.request.write.durability;
        const bool is_synced =
            durability != request::Durability::none && durability != request::Durability::group;
        const bool is_durable = kind == Kind::flush || (is_synced && world.commit() != before);
        mark_commit(is_durable ? Event::Kind::durable : Event::Kind::acknowledged, world.commit());
    }
    if (Mismatch failed = session.close(); !failed.empty()) return failed;
    mark_commit(Event::Kind::durable, world.commit());
    return "";
}

// Returns the last commit of the database, or nothing after an error.
std::optional<uint64_t> Crashes::recover(const Image& image, bool is_damaged) {
    write_image(image, job_.folder + "/crashed");
    engine::OpenOptions options;
    options.path = job_.folder + "/crashed/db";
    options.key = key_;
    options.background = false;
    model::World world;
    model::Session session(world, job_.seed, "");
    Mismatch mismatch = session.open(options);
    const base::Result<uint64_t> commit =
        mismatch.empty() ? session.last_commit() : base::Status::make_io(mismatch);
    if (!commit.ok()) {
        if (!is_damaged) report(Finding::unopenable, commit.status().message());
        return std::nullopt;
    }
    if (*commit > acknowledged_ + 1 || !worlds_.contains(*commit)) {
        report(Finding::silently_wrong, base::cat("commit ", *commit, " had not begun"));
        return std::nullopt;
    }
    world = worlds_[*commit];
    mismatch = session.check_everything();
    if (mismatch.empty()) mismatch = session.close();
    if (mismatch.empty()) return *commit;
    if (!reports_damage(mismatch)) {
        report(Finding::silently_wrong, mismatch);
    } else if (!is_damaged) {
        report(Finding::unopenable, mismatch);
    }
    return std::nullopt;
}

// Flips a bit, and returns the commit that must still be there if no error is reported. Damage in
// the newest log can look like a torn tail, but only in the frames that were synced last
// (docs/formats/store_files.md, "Undetectable damage").
uint64_t Crashes::rot(Image& image, Random& random, std::string& label) const {
    std::vector<std::string> files;
    std::string newest_log;
    for (const auto& [path, bytes] : image) {
        if (!bytes.empty()) files.push_back(path);
        if (path.ends_with(".log") && bytes.size() > storage::env::kAppendHeaderBytes)
            newest_log = path;
    }
    if (files.empty()) return durable_;
    const std::string& path = random.pick(files);
    std::string& bytes = image[path];
    const size_t used = path == newest_log ? bytes.find_last_not_of('\0') + 1 : bytes.size();
    const size_t at = random.below(used);
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << random.below(8)));
    label += base::cat(" in ", path, " at ", at);
    return path == newest_log ? durable_before_sync_.at(disk_.nodes("").at("/" + path)) : durable_;
}

void Crashes::crash(DiskModel model, uint64_t number) {
    Random random(job_.seed, number);
    const std::string name = kDiskModelNames[static_cast<size_t>(model)];
    std::string label = name + (key_.empty() ? "" : ", encrypted");
    Image image = disk_.after_crash(model, random);
    uint64_t needed = model == DiskModel::killed ? acknowledged_ : durable_;
    const bool is_damaged = model == DiskModel::bit_rot;
    if (is_damaged) needed = rot(image, random, label);
    if (!begin_case(number, label)) return;
    const uint64_t findings = number_of_findings();
    const auto [known, is_new] = recovered_.try_emplace(hash_of(image));
    std::optional<uint64_t>& commit = known->second;
    if (is_new) {
        add_count("crash_points");
        add_count("crash_points: " + name);
        if (!key_.empty()) add_count("crash_points: encrypted");
        commit = recover(image, is_damaged);
    }
    if (commit && *commit < needed) {
        report(Finding::lost,
               base::cat("the last commit is ", *commit, ", but ", needed, " was acknowledged"));
        commit.reset();
    }
    if (number_of_findings() != findings) keep_image(image, job_.keep);
}

// Returns false if the part must pause.
bool Crashes::replay(const std::vector<Event>& events, size_t count) {
    for (const Event& event : std::span(events).first(count)) {
        disk_.apply(event);
        const bool is_sync = event.kind == Event::Kind::sync;
        if (event.kind == Event::Kind::write) written_.insert(event.node);
        if (is_sync && written_.erase(event.node) != 0) durable_before_sync_[event.node] = durable_;
        if (event.kind >= Event::Kind::acknowledged) acknowledged_ = event.number;
        if (event.kind == Event::Kind::durable) durable_ = event.number;
        ++events_;
        for (size_t i = 0; i < std::size(kDiskModelNames); ++i) {
            const auto model = static_cast<DiskModel>(i);
            const uint64_t number = events_ * kCasesPerEvent + i;
            // Bit rot always gives a new image, so it would otherwise take most of the time.
            if (number < job_.first_case || (model == DiskModel::bit_rot && !is_sync)) continue;
            crash(model, number);
            if (position().is_paused) return false;
        }
    }
    return true;
}

void Crashes::run() {
    const std::string root = job_.folder + "/recorded";
    for (uint64_t opening = 0; opening < kOpenings; ++opening) {
        begin_preparation(base::cat("opening ", opening));
        Random unused(0, 0);
        write_image(disk_.after_crash(DiskModel::killed, unused), root);
        start_journal(disk_.nodes(root), disk_.next_node());
        const Mismatch mismatch = run_opening(root + "/db");
        const std::vector<Event> events = stop_journal();
        if (!mismatch.empty()) {
            return report(
                mismatch.starts_with("open") ? Finding::unopenable : Finding::silently_wrong,
                mismatch);
        }
        Disk complete = disk_;
        for (const Event& event : events) complete.apply(event);
        if (complete.after_crash(DiskModel::killed, unused) != read_image(root)) {
            return report(Finding::silently_wrong, "the journal differs from the real files");
        }
        const bool is_killed = opening + 1 < kOpenings && random_.chance(50);
        size_t count = is_killed ? random_.below(events.size()) : events.size();
        // Chance would rarely hit each step of creating an encrypted database.
        if (opening == 0 && job_.seed % 8 == 1) count = std::min<size_t>(count, job_.seed / 8 % 32);
        if (!replay(events, count)) return;
    }
}

}  // namespace

void run_crashes(const Job& job) {
    Crashes(job).run();
}

void run_kills(const Job& job) {
    if (job.first_case != 0 || !begin_case(0, "model test with kills")) return;
    model::RunOptions options;
    options.seed = job.seed;
    options.operations = 200;
    options.path = job.folder + "/db";
    options.key = job.seed % 2 == 1 ? job.key : "";
    model::Runner runner(options);
    const Mismatch mismatch = runner.run();
    const auto kills = runner.counts().find("kill");
    if (kills != runner.counts().end()) add_count("kills", kills->second);
    if (mismatch.empty()) return;
    report(contains(mismatch, "(open)")               ? Finding::unopenable
           : contains(mismatch, "the last commit is") ? Finding::lost
                                                      : Finding::silently_wrong,
           mismatch);
    keep_image(read_image(job.folder), job.keep);
}

}  // namespace grape::soak
