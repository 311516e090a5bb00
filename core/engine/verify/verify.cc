#include "core/engine/verify/verify.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/checksum.h"
#include "core/base/nomem.h"
#include "core/engine/verify/verify_fields.h"
#include "core/index/sparse/segment_indexes.h"
#include "storage/blobs/blob_format.h"

namespace grape::engine::verify {

using base::Result;
using base::Status;
using storage::Tree;

namespace {

constexpr size_t kProblemsMax = 1000;

class Verifier {
  public:
    Verifier(const snapshot::Services& services, const snapshot::Snapshot& snapshot,
             index::StopToken stop)
        : services_(services), store_(*services.store), snapshot_(snapshot), stop_(stop) {}
    // The reply is incomplete if `stop` has asked to stop.
    Result<reply::VerifyReply> run();

  private:
    void problem(const std::string& text);
    void check(const Status& status, std::string_view where);
    void verify_store();
    Status verify_files(storage::ShardKey shard, bool only_rows, std::string_view where);
    void verify_commits();
    void verify_change(uint64_t commit, const storage::ShardChange& change);
    void verify_logs();
    void list_unnamed_files();
    void verify_collection(const snapshot::CollectionState& collection);
    Status verify_feed(storage::ShardKey shard, uint64_t version);
    void verify_segments(const snapshot::Collection& collection, const snapshot::ShardState& shard);
    void verify_vectors(const snapshot::Collection& collection, uint32_t vector,
                        const index::SegmentView& segment);
    void verify_row(const snapshot::Collection& collection, const snapshot::ShardState& shard,
                    uint32_t row);

    const snapshot::Services& services_;
    const storage::Store& store_;
    const snapshot::Snapshot& snapshot_;
    const index::StopToken stop_;
    // The last version of each shard in the commit records that the snapshot includes.
    std::map<storage::ShardKey, storage::ShardVersion> recorded_;
    reply::VerifyReply out_;
    bool lacks_memory_ = false;  // must not be reported as damage
};

void Verifier::problem(const std::string& text) {
    if (out_.problems.size() == kProblemsMax || std::ranges::count(out_.problems, text) != 0)
        return;
    out_.problems.push_back(text);
}

void Verifier::check(const Status& status, std::string_view where) {
    lacks_memory_ |= status.code() == base::Code::nomem;
    if (!status.ok()) problem(base::cat(where, ": ", status.to_string()));
}

Result<reply::VerifyReply> Verifier::run() {
    if (services_.keys != nullptr) check(services_.keys->verify(), "keys");
    verify_store();
    verify_commits();
    verify_logs();
    list_unnamed_files();
    snapshot_.state().for_each([this](const auto& each) { verify_collection(each); });
    if (lacks_memory_) return base::out_of_memory();
    return std::move(out_);
}

void Verifier::verify_store() {
    check(store_.verify_files([this](const Status& file) {
        check(file, "store");
        return stop_.check();
    }),
          "store");
    const auto count = [this](std::string_view, std::string_view) {
        ++out_.keys;
        return stop_.check();
    };
    check(storage::scan_remains(store_, "", count), "store");
}

// Reads the files that the segment records name. The checks of a loaded shard read all others.
Status Verifier::verify_files(storage::ShardKey shard, bool only_rows, std::string_view where) {
    std::set<uint64_t> verified;
    const auto visit = [&](std::string_view raw_key, std::string_view value) -> Status {
        const std::optional<storage::SegmentKey> key = storage::parse_segment_key(raw_key);
        if (!key || (only_rows && key->index != storage::kRowTableIndex)) return {};
        GRAPE_ASSIGN(const storage::SegmentRecord segment, storage::decode_segment(value));
        if (!verified.insert(segment.blob.file_number).second) return {};
        const auto blob = services_.blobs->open(segment.blob, storage::blob_kind(key->index),
                                                storage::Placement::cold);
        const Status damage = blob.ok() ? (*blob)->verify() : blob.status();
        if (damage.ok()) return stop_.check();
        // A compaction may have replaced the file meanwhile.
        GRAPE_ASSIGN(const std::optional<std::string> still, store_.get(raw_key));
        if (still == value) check(damage, where);
        return stop_.check();
    };
    return storage::scan(store_, storage::shard_prefix(Tree::segments, shard), visit);
}

void Verifier::verify_commits() {
    uint64_t last = 0;
    uint64_t hash = 0;
    check(
        storage::scan(
            store_, storage::tree_prefix(Tree::commits),
            [&](std::string_view, std::string_view value) -> Status {
                GRAPE_TRY(stop_.check());
                GRAPE_ASSIGN(const storage::CommitRecord record, storage::decode_commit(value));
                if (last != 0 && (record.number != last + 1 || record.previous != hash)) {
                    problem(base::cat("commit ", record.number, " does not follow commit ", last));
                }
                for (const storage::ShardChange& change : record.changes) {
                    verify_change(record.number, change);
                }
                last = record.number;
                hash = base::checksum(value);
                ++out_.commits;
                return {};
            }),
        "commits");
}

void Verifier::verify_change(uint64_t commit, const storage::ShardChange& change) {
    if (commit > snapshot_.commit()) return;
    storage::ShardVersion& last = recorded_[change.shard];
    if (last.number != 0 && change.version.number != last.number + 1) {
        problem(base::cat("commit ", commit, ": version ", change.version.number,
                          " of collection number ", change.shard.collection,
                          " does not follow version ", last.number));
    }
    last = change.version;
}

void Verifier::verify_logs() {
    check(storage::scan(store_, storage::tree_prefix(Tree::logs),
                        [&](std::string_view key, std::string_view value) -> Status {
                            GRAPE_TRY(stop_.check());
                            const auto number = storage::parse_log_key(key);
                            if (!number) return Status::make_corrupt("store: malformed log key");
                            GRAPE_ASSIGN(const storage::LogPosition position,
                                         storage::decode_log_position(*number, value));
                            ++out_.files;
                            out_.pages += position.length_bytes / storage::blobs::kBlobPageBytes;
                            std::vector<std::string> found;
                            storage::LogScan scan;
                            scan.frame = [](const storage::LogFrame&) { return Status(); };
                            scan.damage = [&](const storage::LogFrame&, const Status& damage) {
                                found.push_back(damage.to_string());
                                return Status();
                            };
                            const Status walked = services_.log->scan(position, scan);
                            if (walked.ok() && found.empty()) return {};
                            // A flush may have removed the log file during the scan. Its damage
                            // does not matter then.
                            GRAPE_ASSIGN(const std::optional<std::string> still, store_.get(key));
                            if (!still) return {};
                            for (const std::string& each : found) problem(each);
                            return walked;
                        }),
          "vector log");
}

void Verifier::list_unnamed_files() {
    const Result<std::vector<std::string>> names = services_.blobs->unnamed();
    if (!names.ok()) return check(names.status(), "files/unnamed");
    for (const std::string& name : *names) {
        problem(base::cat("files/unnamed/", name,
                          ": not part of the database; if no data is missing, delete it"));
    }
}

void Verifier::verify_collection(const snapshot::CollectionState& state) {
    if (stop_.is_requested()) return;
    const snapshot::Collection& collection = *state.collection;
    const std::string where = base::cat("collection '", collection.name(), "'");
    const Result<std::shared_ptr<const snapshot::ShardState>> loaded = state.shard->get();
    check(verify_files(collection.shard(), loaded.ok(), where), where);
    if (!loaded.ok()) return check(loaded.status(), where);
    for (const Tree tree : storage::kDataTrees) {
        check(store_.check_intact(storage::shard_prefix(tree, collection.shard())), where);
    }
    const snapshot::ShardState& shard = **loaded;
    check(verify_feed(collection.shard(), shard.version.number), where);
    const auto recorded = recorded_.find(collection.shard());
    if (recorded != recorded_.end() && !(recorded->second == shard.version)) {
        problem(base::cat(where, ": version ", shard.version.number,
                          " does not match the commit records"));
    }
    verify_segments(collection, shard);
    for (const snapshot::PayloadState::Part& part : shard.payloads.parts()) {
        if (stop_.is_requested()) return;
        check(part.file->verify(), where);
        ++out_.files;
        out_.pages += part.file->blob().identity().size_bytes / storage::blobs::kBlobPageBytes;
    }
    if (!shard.fields.empty()) {
        const auto reader =
            read::ShardReader::open(services_, {snapshot_, stop_}, collection.name());
        check(reader.status(), where);
        if (reader.ok()) {
            const auto report = [this](const std::string& text) { problem(text); };
            check(verify_fields(**reader, report, out_), where);
        }
    }
    uint64_t rows = 0;
    for (uint32_t row = 0; row < shard.rows.high(); ++row) {
        if (stop_.is_requested()) return;
        if (!shard.rows.alive(row)) continue;
        ++rows;
        verify_row(collection, shard, row);
    }
    out_.points += rows;
    if (rows != shard.rows.live()) {
        problem(base::cat(where, ": expected ", shard.rows.live(), " points, found ", rows));
    }
}

void Verifier::verify_segments(const snapshot::Collection& collection,
                               const snapshot::ShardState& shard) {
    const std::string where = base::cat("collection '", collection.name(), "'");
    std::set<uint64_t> verified_files;
    for (uint32_t vector = 0; vector < shard.vectors.size(); ++vector) {
        for (const index::dense::IndexFile& file : shard.vectors[vector].files()) {
            ++out_.files;
            out_.pages += file.record.blob.size_bytes / storage::blobs::kBlobPageBytes;
        }
        const auto report = [&](std::string_view index, const Status& outcome) {
            check(outcome, base::cat(where, ": ", index, " of vector '",
                                     collection.vector(vector).name, "'"));
            if (!outcome.ok()) services_.on_damaged_graph(collection.number());
        };
        shard.vectors[vector].verify(shard.rows.high(), report);
        for (const index::SegmentView& segment : shard.vectors[vector].all) {
            if (stop_.is_requested()) return;
            std::vector<uint32_t> rows(segment.length);
            const Status read = rows.empty() ? Status() : segment.data->rows(0, rows);
            check(read, where);
            if (!read.ok()) continue;
            for (uint32_t position = 0; position < segment.length; ++position) {
                const bool claimed = shard.rows.location(rows[position], vector) ==
                                     snapshot::Location{segment.data->id(), position};
                if (claimed == segment.deleted.test(position)) {
                    problem(base::cat(where, ": row ", rows[position],
                                      " and its segment disagree about vector '",
                                      collection.vector(vector).name, "'"));
                }
            }
            verify_vectors(collection, vector, segment);
            if (!segment.data->in_file()) continue;
            if (collection.vector_shape(vector).kind == vector::VectorKind::sparse) {
                check(index::sparse::verify_index(*segment.data), where);
            }
            const storage::Blob& file =
                static_cast<const index::VectorFile*>(segment.data.get())->blob();
            // One file holds the segments of several vectors.
            if (!verified_files.insert(file.identity().file_number).second) continue;
            check(file.verify(), where);
            ++out_.files;
            out_.pages += file.identity().size_bytes / storage::blobs::kBlobPageBytes;
        }
    }
}

// Checks that no commit up to `version` lacks a part. The oldest one may be partly deleted.
Status Verifier::verify_feed(storage::ShardKey shard, uint64_t version) {
    std::optional<storage::FeedKey> expected;  // after a part that is not the last one
    bool is_first = true;
    const auto incomplete = [](uint64_t damaged) {
        return Status::make_corrupt("change feed: version ", damaged, " is incomplete");
    };
    const auto visit = [&](std::string_view text, std::string_view value) -> Status {
        GRAPE_TRY(stop_.check());
        const std::optional<storage::FeedKey> key = storage::parse_feed_key(text);
        if (!key) return Status::make_corrupt("change feed: malformed key");
        if (key->version > version) return {};
        GRAPE_ASSIGN(const storage::FeedPart part, storage::decode_feed_part(value));
        const storage::FeedKey wanted =
            expected.value_or(storage::FeedKey{key->version, is_first ? key->part : 0});
        if (key->version != wanted.version || key->part != wanted.part)
            return incomplete(wanted.version);
        is_first = false;
        expected.reset();
        if (!part.is_last) expected = {key->version, key->part + 1};
        return {};
    };
    GRAPE_TRY(storage::scan(store_, storage::shard_prefix(Tree::feed, shard), visit));
    return expected ? incomplete(expected->version) : Status();
}

// Checks the vectors that can have any size. For dense vectors, the size of the segment and the
// page checksums are enough.
void Verifier::verify_vectors(const snapshot::Collection& collection, uint32_t vector,
                              const index::SegmentView& segment) {
    const index::VectorShape shape = collection.vector_shape(vector);
    if (shape.row_bytes() != index::kAnySize) return;
    const std::string where = base::cat("collection '", collection.name(), "', vector '",
                                        collection.vector(vector).name, "'");
    for (uint32_t position = 0; position < segment.length;) {
        const Result<index::VectorBlock> block = segment.data->block(
            position, std::min(segment.length - position, index::block_positions(0)));
        if (!block.ok()) return check(block.status(), where);
        for (uint32_t i = 0; i < block->count; ++i, ++position) {
            if (!segment.deleted.test(position) && !shape.accepts(block->at(position))) {
                problem(base::cat(where, ": the vector at position ", position, " of segment ",
                                  segment.data->id(), " is malformed"));
            }
        }
    }
}

// Checks that the point's key exists and contains its id, and that the id leads back to the row.
void Verifier::verify_row(const snapshot::Collection& collection, const snapshot::ShardState& shard,
                          uint32_t row) {
    const payload::PointId id = shard.rows.id(row);
    const std::string where =
        base::cat("collection '", collection.name(), "', point ", id.to_string());
    const auto stored =
        store_.get(storage::point_key(collection.shard(), row, shard.rows.payload_version(row)));
    // One damaged block affects many points, so it is reported without them.
    const auto unreadable = [&](const Status& status) {
        check(status, base::cat("collection '", collection.name(), "'"));
    };
    if (!stored.ok()) return unreadable(stored.status());
    if (!*stored) return problem(where + ": not found in the store");
    const auto value = storage::decode_point(**stored);
    if (!value.ok()) return check(value.status(), where);
    std::string key;
    id.append_spelled_key(key);
    if (value->id != key) problem(where + ": the stored point has a different id");
    if (!value->is_moved()) check(payload::validate_payload(value->payload), where);
    if (value->is_moved() || !shard.payloads.parts().empty()) {
        const auto read = snapshot::ShardSnapshot(services_, collection, shard).payload(row);
        lacks_memory_ |= read.status().code() == base::Code::nomem;
        if (!read.ok() && value->is_moved()) problem(read.status().to_string());
        if (read.ok() && !value->is_moved() && *read != value->payload)
            problem(where + ": its payload file and the store disagree");
    }
    const auto entries = store_.get(storage::id_key(collection.shard(), id));
    if (!entries.ok()) return unreadable(entries.status());
    const auto decoded =
        storage::decode_id_entries(*entries ? std::string_view(**entries) : std::string_view());
    const bool leads_back =
        decoded.ok() && std::any_of(decoded->begin(), decoded->end(),
                                    [&](const storage::IdEntry& e) { return e.row == row; });
    if (!leads_back) problem(where + ": not found by its id");
}

}  // namespace

Result<reply::VerifyReply> verify(const snapshot::Services& services,
                                  const snapshot::Snapshot& snapshot, index::StopToken stop) {
    Result<reply::VerifyReply> reply = Verifier(services, snapshot, stop).run();
    GRAPE_TRY(stop.check());
    return reply;
}

}  // namespace grape::engine::verify
