#include "core/engine/old_data/old_database.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "storage/blobs/blob_store.h"
#include "storage/old_data/old_records.h"
#include "storage/stores/leveldb_store.h"
#include "storage/vlog/log.h"

namespace grape::engine::old_data {
namespace {

using base::Result;
using base::Status;
using storage::Tree;

// Returns null for a deleted collection, whose keys may still exist.
OldCollection* find_collection(OldDatabase& old, uint32_t number) {
    const auto found = old.collections.find(number);
    return found == old.collections.end() ? nullptr : &found->second;
}

Status read_collections(OldDatabase& old) {
    const auto read = [&](std::string_view, std::string_view value) -> Status {
        GRAPE_ASSIGN(const auto record, storage::old_data::decode_old_collection(value));
        old.collections[record.number].record = record;
        return {};
    };
    return storage::scan(*old.store, storage::collection_prefix(), read);
}

Status read_segments(OldDatabase& old) {
    const auto read = [&](std::string_view raw_key, std::string_view value) -> Status {
        const auto key = storage::parse_segment_key(raw_key);
        if (!key) return Status::make_corrupt("store: malformed segment key");
        OldCollection* collection = find_collection(old, key->shard.collection);
        if (collection == nullptr) return {};
        GRAPE_ASSIGN(const storage::SegmentRecord segment, storage::decode_segment(value));
        if (key->index == storage::kRowTableIndex) {
            collection->checkpoint = std::max(collection->checkpoint, segment.checkpoint);
        } else if (storage::index_kind(key->index) == storage::IndexKind::vectors) {
            collection->sections[key->index].push_back(segment);
        }
        return {};
    };
    return storage::scan(*old.store, storage::tree_prefix(Tree::segments), read);
}

Status read_commits(OldDatabase& old) {
    uint64_t previous = 0;
    const auto read = [&](std::string_view, std::string_view value) -> Status {
        GRAPE_ASSIGN(storage::CommitRecord record, storage::old_data::decode_old_commit(value));
        if (old.last_commit != 0 && record.previous != previous) {
            return Status::make_corrupt("commit record ", record.number,
                                        " does not follow the previous one");
        }
        old.last_commit = record.number;
        previous = base::checksum(value);
        for (storage::ShardChange& change : record.changes) {
            OldCollection* collection = find_collection(old, change.shard.collection);
            if (collection != nullptr) collection->changes.push_back(std::move(change));
        }
        return {};
    };
    return storage::scan(*old.store, storage::tree_prefix(Tree::commits), read);
}

bool has_all_logged(const OldCollection& collection) {
    std::map<uint64_t, uint64_t> found;
    for (const LoggedVectors& each : collection.logged) found[each.commit] += each.rows.size();
    for (const storage::ShardChange& change : collection.changes) {
        const uint64_t commit = change.version.number;
        if (commit > collection.checkpoint && found[commit] != change.log_vectors) return false;
    }
    return true;
}

// Damage matters only if a collection misses vectors.
Status read_logs(OldDatabase& old, const storage::VectorLog& log) {
    Status damage = Status::make_corrupt("vectors are missing from the vector log");
    storage::LogScan scan;
    scan.frame = [&](const storage::LogFrame& frame) {
        OldCollection* collection = find_collection(old, frame.collection);
        if (collection != nullptr && frame.commit > collection->checkpoint) {
            collection->logged.push_back({frame.commit,
                                          frame.vector,
                                          {frame.rows.begin(), frame.rows.end()},
                                          std::string(base::as_text(frame.pieces.front()))});
        }
        return Status();
    };
    scan.damage = [&](const storage::LogFrame&, const Status& found) {
        damage = found;
        return Status();
    };
    const auto read = [&](std::string_view key, std::string_view value) -> Status {
        const auto number = storage::parse_log_key(key);
        if (!number) return Status::make_corrupt("store: malformed log key");
        GRAPE_ASSIGN(const auto position, storage::decode_log_position(*number, value));
        return log.scan(position, scan);
    };
    GRAPE_TRY(storage::scan(*old.store, storage::tree_prefix(Tree::logs), read));
    for (const auto& [number, collection] : old.collections) {
        if (has_all_logged(collection)) continue;
        return damage.with_context(base::cat("collection '", collection.record.name, "'"));
    }
    return {};
}

}  // namespace

Result<OldDatabase> OldDatabase::open(const base::Path& path, uint64_t database_id) {
    storage::stores::StoreOptions options;
    options.directory = (path / "store").read_only();
    options.database_id = database_id;
    options.must_exist = true;
    GRAPE_ASSIGN(storage::stores::OpenedStore opened, storage::stores::open_leveldb_store(options));
    const base::Path files = (path / "files").read_only();
    OldDatabase old;
    old.store = std::move(opened.store);
    old.blobs = storage::blobs::make_disk_blob_store(files, database_id);
    GRAPE_TRY(read_collections(old));
    GRAPE_TRY(read_segments(old));
    GRAPE_TRY(read_commits(old));
    GRAPE_TRY(read_logs(old, *storage::vlog::make_vector_log(files, database_id, 0, {})));
    return old;
}

}  // namespace grape::engine::old_data
