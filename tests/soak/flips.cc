// The parts `flips` and `bytes`: one bit of a closed database is flipped. A seed is one pass over
// all bytes, in an order that spreads the first cases over all files.
//
// The database has three collections. `files` has a vector file, a row file, a payload index and a
// graph. `texts` has payloads in several blocks of a table. `logged` exists only in the store's log
// and the vector log.
#include <algorithm>
#include <optional>
#include <set>

#include "core/engine/database.h"
#include "storage/env/frame_codec.h"
#include "tests/integration/model/random.h"
#include "tests/soak/client.h"
#include "tests/soak/image.h"
#include "tests/soak/parts.h"
#include "tests/soak/tally.h"

namespace grape::soak {
namespace {

// The order is a permutation of this many positions; those beyond the last file are skipped.
constexpr uint64_t kPositions = 1 << 18, kPositionStride = 162'013;
constexpr size_t kTextBytes = 400;

struct Flip {
    std::string file, name;  // the path in the image, and its last part
    size_t offset = 0;
    int bit = 0;
};

// Returns the size of a log of the store without the zeros that were written in advance.
size_t end_of_frames(std::string_view log) {
    constexpr size_t kPayloadBytesAt = 8;
    size_t end = storage::env::kAppendHeaderBytes;
    while (end < log.size() && log.substr(end).starts_with("GRFR")) {
        end += storage::env::frame_bytes(base::load_le<uint32_t>(&log[end + kPayloadBytesAt]));
    }
    return end;
}

// Returns the only collection that may have errors, or "" if all may.
std::string owner_of(const Flip& flip) {
    if (!flip.file.starts_with("db/files/") || flip.name.ends_with(".vlog")) return "";
    return "files";
}

// A flip in GRAPE or KEYS can also look like another version or another key.
void check_error(Client& client, const Flip& flip) {
    const grape_status status = client.error().status;
    const bool is_identity = flip.name == "GRAPE" || flip.name == "KEYS";
    if (status == GRAPE_E_CORRUPT) return;
    if (is_identity && (status == GRAPE_E_UNSUPPORTED || status == GRAPE_E_KEY)) return;
    report(Finding::silently_wrong,
           base::cat("a misleading error: ", grape_status_name(status), " ", client.message()));
}

class Flips {
  public:
    Flips(const Job& job, std::string key, uint64_t texts);
    std::optional<Flip> flip_at(uint64_t index) const;
    std::string label(const Flip& flip) const;
    void check(const Flip& flip, bool checks_all);

  private:
    void write_logged(Client& client, const std::string& request);
    void remove_obsolete_tables();
    void check_undamaged() const;
    std::string detect(const Flip& flip, bool checks_all) const;
    bool check_answers(Client& client, const Flip& flip) const;
    void check_salvage(const Flip& flip) const;
    void check_older_state(const Flip& flip, Content got) const;
    void check_complete(const Flip& flip, const Content& got) const;

    const Job& job_;
    const std::string key_, folder_;
    Image image_;
    Content content_;
    std::map<size_t, Content> earlier_;  // by the end of their last frame in the store's log
    std::map<std::string, std::string> answers_;  // by request
};

void Flips::write_logged(Client& client, const std::string& request) {
    client.require(request);
    for (const auto& [path, bytes] : read_image(folder_)) {
        if (path.ends_with(".log")) earlier_[end_of_frames(bytes)] = client.content();
    }
}

Flips::Flips(const Job& job, std::string key, uint64_t texts)
    : job_(job), key_(std::move(key)), folder_(job.folder + "/case") {
    write_image({}, folder_);
    Client client(folder_ + "/db", key_);
    engine::snapshot::Sizes sizes = tiny_sizes();
    client.open_with(sizes);
    create_with_files(client, 20);
    static_cast<void>(client.close());
    client.open_with({});
    client.require(request_for("create_collection", "texts", kFourDimensions));
    client.require(upsert_of("texts", 0, texts, kTextBytes));
    client.require(request_for("delete_points", "texts", R"("points": [3])"));
    client.require(request_for("set_payload", "files", R"("points": [4], "payload": {"n": 2})"));
    client.require(
        R"({"update_aliases": {"actions": [{"create_alias": {"collection_name": "texts", "alias_name": "other"}}]}})");
    static_cast<void>(client.close());
    sizes.small_shard_bytes = engine::snapshot::Sizes().small_shard_bytes;
    client.open_with(sizes);
    earlier_[0] = client.content();
    write_logged(client, request_for("create_collection", "logged", kFourDimensions));
    write_logged(client, upsert_of("logged", 0, 5));
    write_logged(client, upsert_of("logged", 4, 5));
    write_logged(client, request_for("delete_points", "files", R"("points": [5])"));
    write_logged(client, upsert_of("texts", 6, 1));
    content_ = client.content();
    const std::string filter = R"("filter": {"must": {"key": "n", "match": {"value": 1}}})";
    for (const std::string name : {"files", "texts", "logged"}) {
        for (const std::string& request :
             {request_for("count_points", name, filter),
              request_for("query_points", name, R"("query": [1, 2, 3, 4], "limit": 3)")}) {
            answers_[request] = json_of(client.require(request));
        }
    }
    client.close_without_flush();
    image_ = read_image(folder_);
    image_.erase("db/RESERVE");  // only holds space, and is never read
    remove_obsolete_tables();
    check_undamaged();
}

// Otherwise an error or a warning that always occurs would count as a detection of each flip.
void Flips::check_undamaged() const {
    size_t bytes = 0;
    for (const auto& [path, each] : image_) bytes += each.size();
    if (bytes > kPositions) report(Finding::undetected, "the database has too many bytes");
    write_image(image_, folder_);
    const std::string detected = detect({}, true);
    if (!detected.empty()) report(Finding::silently_wrong, "without damage: " + detected);
}

// LevelDB can leave a table that it has replaced; the next open deletes it without reading it. Such
// a table is not in the manifest, so salvage does not miss it.
void Flips::remove_obsolete_tables() {
    for (const auto& [path, bytes] : Image(image_)) {
        if (!path.ends_with(".ldb")) continue;
        Image without = image_;
        without.erase(path);
        write_image(without, folder_);
        const auto found = engine::salvage_database(folder_ + "/db", "", key_);
        if (found.ok() && found->starts_with("{\"problems\":[]")) image_ = std::move(without);
    }
}

std::optional<Flip> Flips::flip_at(uint64_t index) const {
    uint64_t offset =
        (index + model::Random(job_.seed, 0).below(kPositions)) * kPositionStride % kPositions;
    for (const auto& [file, bytes] : image_) {
        if (offset < bytes.size()) {
            return Flip{file, file.substr(file.rfind('/') + 1), static_cast<size_t>(offset),
                        static_cast<int>((index + job_.seed) % 8)};
        }
        offset -= bytes.size();
    }
    return std::nullopt;
}

std::string Flips::label(const Flip& flip) const {
    return base::cat(key_.empty() ? "" : "encrypted, ", flip.file, ", byte ", flip.offset, ", bit ",
                     flip.bit);
}

// Returns whether a request has returned an error.
bool Flips::check_answers(Client& client, const Flip& flip) const {
    const Content got = client.content();
    const std::string differs = difference(content_, got), owner = owner_of(flip);
    if (!differs.empty()) report(Finding::silently_wrong, differs);
    for (const auto& [name, error] : got.errors) {
        if (!owner.empty() && name != owner) report(Finding::unopenable, name + ": " + error);
    }
    bool has_error = !got.errors.empty();
    for (const auto& [request, wanted] : answers_) {
        const base::Result<base::JsonValue> answer = client.ask(request);
        has_error |= !answer.ok();
        if (!answer.ok()) {
            check_error(client, flip);
        } else if (json_of(*answer) != wanted) {
            report(Finding::silently_wrong, request + ": " + json_of(*answer));
        }
    }
    return has_error;
}

// Returns how the damage was detected, or "".
std::string Flips::detect(const Flip& flip, bool checks_all) const {
    Client client(folder_ + "/db", key_);
    if (client.open() != GRAPE_OK) {
        check_error(client, flip);
        if (!owner_of(flip).empty()) report(Finding::unopenable, client.message());
        return "an error of open";
    }
    const bool has_error = checks_all && check_answers(client, flip);
    const base::Result<std::string> problems = client.verify();
    if (problems.ok() && !problems->empty()) {
        return problems->find(flip.name) != std::string::npos
                   ? "verify"
                   : "verify, without the name of the file";
    }
    if (!problems.ok() || has_error) return "an error of a request";
    static_cast<void>(client.close());
    const std::string& warnings = client.warnings();
    return warnings.empty() || warnings.find(flip.name) == std::string::npos ? "" : "a warning";
}

// Salvage puts the writes after damage in the store's log into collections of their own.
void Flips::check_older_state(const Flip& flip, Content got) const {
    std::erase_if(got.collections,
                  [](const auto& each) { return each.first.ends_with(".later.suspect"); });
    const auto needed = std::prev(earlier_.upper_bound(flip.offset));
    if (std::any_of(needed, earlier_.end(), [&](const auto& each) { return each.second == got; }))
        return;
    report(Finding::lost, "salvage: the copy is not the state before the damage: " +
                              difference(needed->second, got));
}

// Damaged vectors affect one collection, and lose no id and no payload. A damaged payload file
// loses no point. A damaged page of a table touches at most three blocks, so all payloads but those
// of three blocks must be somewhere in the copy.
void Flips::check_complete(const Flip& flip, const Content& got) const {
    constexpr size_t kLostBytesMax = 3 * (4096 + kTextBytes);
    const std::string kind = kind_of_file(flip.file);
    std::set<std::pair<uint64_t, std::string>> payloads;
    for (const auto& [name, collection] : got.collections) {
        for (const auto& [id, point] : collection.points) payloads.emplace(id, point.payload);
    }
    const std::string affected = kind == ".vec" ? "files" : "logged";
    size_t all_lost_bytes = 0;
    for (const auto& [name, collection] : content_.collections) {
        size_t lost_bytes = 0;
        for (const auto& [id, point] : collection.points) {
            if (!payloads.contains({id, point.payload})) lost_bytes += point.payload.size();
        }
        all_lost_bytes += lost_bytes;
        bool is_complete = got.collections.contains(name) && got.collections.at(name) == collection;
        if (name == affected) {
            is_complete = lost_bytes == 0;
        } else if (kind == ".pay" && name == "files") {
            const auto count = [&got](const std::string& each) {
                return got.collections.contains(each) ? got.collections.at(each).points.size() : 0;
            };
            is_complete = count(name) + count(name + ".suspect") == collection.points.size();
        } else if (kind == ".ldb") {
            is_complete = all_lost_bytes <= kLostBytesMax;
        }
        if (is_complete) continue;
        report(Finding::lost, base::cat("salvage: ", name, " is incomplete; ", lost_bytes,
                                        " bytes of payloads are missing"));
    }
}

void Flips::check_salvage(const Flip& flip) const {
    Client copy(folder_ + "/copy", key_);
    grape_buffer reply = GRAPE_BUFFER_INIT;
    const grape_status status = grape_salvage((folder_ + "/db").c_str(), copy.path().c_str(),
                                              copy.key(), &reply, &copy.error());
    if (status != GRAPE_OK) return report(Finding::lost, "salvage: " + copy.message());
    const std::string problems(reply.data, reply.size);
    grape_buffer_release(&reply);
    if (problems.find(flip.name) == std::string::npos) {
        report(Finding::undetected, "salvage does not name the file: " + problems);
    }
    if (copy.open() != GRAPE_OK) return report(Finding::unopenable, "the copy: " + copy.message());
    const Content got = copy.content();
    if (!got.errors.empty())
        return report(Finding::unopenable, "the copy: " + got.errors.begin()->second);
    if (got == content_) return add_count("flips: salvaged completely");
    const std::string kind = kind_of_file(flip.file);
    if (kind == ".log") return check_older_state(flip, got);
    if (kind != ".ldb" && kind != ".vec" && kind != ".pay" && kind != ".vlog") {
        return report(Finding::lost, "salvage: " + difference(content_, got));
    }
    const std::string wrong = wrong_point(content_, got);
    if (!wrong.empty()) report(Finding::silently_wrong, "salvage: " + wrong);
    check_complete(flip, got);
}

// Salvage runs first, because it changes no file, and opening does.
void Flips::check(const Flip& flip, bool checks_all) {
    const std::string counter = checks_all ? "flips" : "encrypted_bytes";
    const uint64_t findings = number_of_findings();
    add_count(counter);
    add_count(base::cat(counter, ": in ", kind_of_file(flip.file)));
    char& byte = image_[flip.file][flip.offset];
    const char original = std::exchange(byte, static_cast<char>(byte ^ (1 << flip.bit)));
    write_image(image_, folder_);
    if (checks_all) check_salvage(flip);
    const std::string detected = detect(flip, checks_all);
    if (detected.empty()) {
        report(Finding::undetected, "no error, no problem of verify and no warning");
    } else {
        add_count(base::cat(counter, ": detected by ", detected));
    }
    if (number_of_findings() != findings) keep_image(image_, job_.keep);
    byte = original;
}

}  // namespace

// Odd cases use the encrypted database.
void run_flips(const Job& job) {
    constexpr uint64_t kTexts = 70;
    Flips databases[] = {{job, "", kTexts}, {job, job.key, kTexts}};
    for (uint64_t number = job.first_case; number < 2 * kPositions; ++number) {
        Flips& flips = databases[number % 2];
        const std::optional<Flip> flip = flips.flip_at(number / 2);
        if (!flip) continue;
        if (!begin_case(number, flips.label(*flip))) return;
        flips.check(*flip, true);
    }
}

void run_bytes(const Job& job) {
    constexpr uint64_t kTexts = 10;
    Flips flips(job, job.key, kTexts);
    for (uint64_t number = job.first_case; number < kPositions; ++number) {
        const std::optional<Flip> flip = flips.flip_at(number);
        if (!flip) continue;
        if (!begin_case(number, flips.label(*flip))) return;
        flips.check(*flip, false);
    }
    add_count("encrypted_bytes: complete passes");
}

}  // namespace grape::soak
