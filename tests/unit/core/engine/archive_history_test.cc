// A seeded life of a database and its archive: wrong clocks, pauses, lost objects, a store that is
// set back, take-overs by old copies, and openings without the address. GRAPE_SEED chooses a seed.
#include <cstdlib>
#include <map>
#include <random>
#include <set>

#include "core/base/datetime.h"
#include "core/base/json.h"
#include "tests/support/wait_until.h"
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t kHourMs = 3'600'000, kKeepMs = 7 * 24 * kHourMs;

// Time passes only when the test says so.
class WrongClock final : public base::Clock {
  public:
    uint64_t wall_ms() const override { return true_ms + static_cast<uint64_t>(error_ms.load()); }
    uint64_t monotonic_us() const override { return 1000 * true_ms; }
    std::atomic<uint64_t> true_ms = 1'800'000'000'000;
    std::atomic<int64_t> error_ms = 0;
};

class Life {
  public:
    explicit Life(uint64_t seed)
        : random_(seed), has_faults_(seed % 2 == 1), has_wrong_clocks_(seed % 4 < 2) {
        open("db", archive_ + "?interval=1h");
        make_pairs_collection(*writer_, "c");
        note_state();
        flush();
    }
    void step();
    void check_commits();
    void check_times();

  private:
    OpenOptions options_for(const std::string& path, const std::string& archive = "");
    void open(const std::string& name, const std::string& address);
    void reopen(uint64_t pause_ms);
    void flush() { ASSERT_FALSE(is_error(writer_->run({request::Flush{}, {}}), "GRAPE_E")); }
    void note_state();
    void write();
    void remove_old_objects();
    void set_store_back();
    void take_over();
    bool is_healthy() {
        return writer_->database().health()->check_archive().level == HealthLevel::healthy;
    }
    std::string state_at(const std::string& parameter);

    const TemporaryDirectory directory_{true};
    const std::string archive_ = directory_.file("archive");
    std::mt19937_64 random_;
    const bool has_faults_;  // of the store
    const bool has_wrong_clocks_;
    WrongClock clock_;
    std::optional<TestDatabase> writer_;
    std::string name_, old_copy_;
    std::map<uint64_t, std::set<std::string>> by_commit_;
    std::map<uint64_t, std::string> by_time_;  // only those that the clock has shown
    uint64_t doubtful_until_ms_ = 0;           // earlier times may be refused
};

OpenOptions Life::options_for(const std::string& path, const std::string& archive) {
    OpenOptions options;
    options.path = path;
    options.archive = archive;
    options.clock = &clock_;
    options.background = false;
    options.sizes.flush_vector_bytes = options.sizes.log_file_bytes = 4096;
    options.sizes.pending_bytes_max = 256;
    options.sizes.small_shard_bytes = 0;
    options.sizes.period_changes_max = 3;
    return options;
}

void Life::open(const std::string& name, const std::string& address) {
    name_ = name;
    writer_.emplace(options_for(directory_.file(name), address));
}

void Life::reopen(uint64_t pause_ms) {
    const std::string state = everything(*writer_, "c", 2);
    ASSERT_TRUE(writer_->close().ok());
    if (random_() % 3 == 0) {
        old_copy_ = base::cat("copy-", random_());
        copy_directory(directory_.file(name_), directory_.file(old_copy_));
    }
    clock_.true_ms += pause_ms;
    if (clock_.error_ms == 0) by_time_[clock_.true_ms] = state;
    clock_.true_ms += 2000;
    open(name_, random_() % 2 == 0 ? "" : archive_ + "?interval=1h");
}

void Life::note_state() {
    const std::string state = everything(*writer_, "c", 2);
    by_commit_[*writer_->database().last_commit()].insert(state);
    if (clock_.error_ms == 0) by_time_[clock_.true_ms + 1] = state;
}

void Life::write() {
    for (uint64_t left = 1 + random_() % 3; left != 0; --left) {
        const uint64_t first = random_() % 300, count = 1 + random_() % 100;
        const std::string reply = random_() % 4 == 0
                                      ? writer_->run({deletion("c", first, count), {}})
                                      : writer_->run({pairs("c", first, count), {}});
        ASSERT_FALSE(is_error(reply, "GRAPE_E")) << reply;
        note_state();
        clock_.true_ms += 2 + random_() % 5000;
    }
}

// The names begin with the sequence number. The head of a closed database is as old as the rest.
void Life::remove_old_objects() {
    ASSERT_TRUE(writer_->close().ok());
    std::multimap<std::string, fs::path> by_age = {{"z", archive_ + "/GRAPE.head"}};
    for (const char* const folder : {"/data", "/periods"}) {
        std::error_code missing;
        for (const auto& each : fs::directory_iterator(archive_ + folder, missing))
            by_age.emplace(each.path().filename().string(), each.path());
    }
    uint64_t left = random_() % 4 == 0 ? by_age.size() : 1 + random_() % by_age.size();
    for (auto each = by_age.begin(); left-- != 0; ++each) fs::remove(each->second);
    open(name_, archive_ + "?interval=1h");
}

void Life::set_store_back() {
    const std::string earlier = directory_.file(base::cat("store-", random_()));
    ASSERT_TRUE(writer_->close().ok());
    copy_directory(archive_, earlier);
    open(name_, archive_ + "?interval=1h");
    write();
    ASSERT_TRUE(writer_->close().ok());
    fs::remove_all(archive_);
    fs::rename(earlier, archive_);
    open(name_, "");
}

void Life::take_over() {
    if (old_copy_.empty()) return;
    const std::string state = everything(*writer_, "c", 2);
    ASSERT_TRUE(writer_->close().ok());
    clock_.true_ms += kHourMs;
    if (clock_.error_ms == 0) by_time_[clock_.true_ms] = state;
    clock_.true_ms += kHourMs;
    open(std::exchange(old_copy_, ""), archive_ + "?interval=1h&take_over=true");
    flush();
    note_state();
    clock_.true_ms += 2;
}

void Life::step() {
    const uint64_t choice = random_() % (has_faults_ ? 12 : 10);
    if (choice < 3) write();
    if (choice == 3 || choice == 4) reopen(random_() % (48 * kHourMs));
    if (choice == 5) clock_.true_ms += random_() % (48 * kHourMs);
    if (choice == 6) take_over();
    if (has_wrong_clocks_ && (choice == 7 || choice == 8)) {
        // A clock that is behind by less than the pause before would look right.
        const auto error_ms = static_cast<int64_t>(2 * kHourMs << random_() % 16);
        clock_.error_ms = random_() % 2 == 0 ? error_ms : -error_ms;
        if (random_() % 2 == 0) reopen(kHourMs);
        flush();
        if (random_() % 3 != 0) write();
        flush();
        clock_.error_ms = 0;
        // Two times of the history may look the same now.
        doubtful_until_ms_ = UINT64_MAX;
    }
    if (choice == 10) remove_old_objects();
    if (choice == 11) set_store_back();
    if (choice >= 10) doubtful_until_ms_ = std::max(doubtful_until_ms_, clock_.true_ms + 1);
    clock_.true_ms += 2;
    flush();
}

std::string Life::state_at(const std::string& parameter) {
    const std::string path = base::cat(archive_, '?', parameter);
    if (const auto opened = Database::open(options_for(path)); !opened.ok())
        return opened.status().to_string();
    TestDatabase reader(options_for(path));
    return everything(reader, "c", 2);
}

void Life::check_commits() {
    expect_same(state_at(""), everything(*writer_, "c", 2));
    std::string report;
    ASSERT_TRUE(test::wait_until([&] {
        report = *describe_archive(archive_, "", true);
        return report.ends_with(R"("problems":[]})") || !is_healthy();
    })) << report;
    ASSERT_TRUE(has_faults_ || is_healthy()) << writer_->database().health()->to_json();
    if (!is_healthy()) return;
    const base::JsonValue parsed = *base::parse_json(report);
    for (const base::JsonValue& span : parsed.find("spans")->items()) {
        const uint64_t first = span.find("first")->find("commit")->as_unsigned(),
                       last = span.find("last")->find("commit")->as_unsigned();
        const uint64_t commit = std::max<uint64_t>(1, first + random_() % (last - first + 1));
        const std::string state = state_at(base::cat("commit=", commit));
        // Expiry runs meanwhile.
        EXPECT_TRUE(by_commit_[commit].contains(state) || state.contains("the oldest moment") ||
                    *describe_archive(archive_, "", true) != report)
            << commit << ": " << state.substr(0, 300);
    }
}

void Life::check_times() {
    by_time_.erase(by_time_.begin(), by_time_.lower_bound(clock_.true_ms - kKeepMs));
    for (const auto& [wall_ms, wanted] : by_time_) {
        if (random_() % by_time_.size() >= 4) continue;
        const std::string state = state_at("at=" + base::time_text(wall_ms));
        if (state == wanted) continue;
        // What `keep` protects never expires.
        const bool is_refused =
            has_faults_ ? state.contains("GRAPE_E")
                        : state.contains("was set back") || state.contains("no moment between");
        EXPECT_TRUE(is_refused && (wall_ms < doubtful_until_ms_ || !is_healthy()))
            << base::time_text(wall_ms) << ": " << state.substr(0, 300) << '\n'
            << *describe_archive(archive_, "", false) << '\n'
            << testing::PrintToString(*base::list_directory(archive_ + "/periods", nullptr));
    }
}

TEST(ArchiveHistory, each_moment_is_right_or_refused) {
    const char* const given = std::getenv("GRAPE_SEED");  // NOLINT(concurrency-mt-unsafe)
    const uint64_t first = given == nullptr ? 0 : std::strtoull(given, nullptr, 10);
    for (uint64_t seed = first; seed < first + 4 && !HasFailure(); ++seed) {
        Life life(seed);
        for (int step = 0; step < 30 && !HasFailure(); ++step) {
            SCOPED_TRACE(base::cat("seed ", seed, ", step ", step));
            life.step();
            life.check_commits();
            life.check_times();
        }
    }
}

}  // namespace
}  // namespace grape::engine
