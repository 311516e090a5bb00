#include "core/engine/old_data/convert.h"

#include <algorithm>
#include <unordered_map>

#include "core/base/check.h"
#include "core/base/limits.h"
#include "core/engine/backup/batch_writer.h"
#include "core/engine/old_data/old_vectors.h"
#include "core/engine/snapshot/sizes.h"
#include "core/index/vector_file.h"
#include "core/vector/convert.h"
#include "storage/blobs/blob_store.h"
#include "storage/directory/directory.h"
#include "storage/old_data/old_records.h"
#include "storage/stores/leveldb_store.h"

namespace grape::engine::old_data {
namespace {

using base::Result;
using base::Status;
using storage::Tree;

struct NewDatabase {
    backup::BatchWriter keys;
    std::unique_ptr<storage::BlobStore> blobs;
    uint64_t last_file = 0;
};

class CollectionConverter {
  public:
    CollectionConverter(const OldDatabase& old, const OldCollection& collection, NewDatabase& out)
        : old_(old), collection_(collection), shard_(collection.shard()), out_(out) {}

    Result<Digest> run();

  private:
    struct Row {
        uint64_t version = 0;  // 0: the row has no point
        uint64_t created = 0;  // the commit that gave the row to its point
        uint64_t id_hash = 0;
    };
    Status find_rows();
    Status copy_point(std::string_view raw_key, std::string_view value);
    Status copy_id(std::string_view key, std::string_view value);
    Status copy_vectors(const storage::VectorRecord& record);
    Status write_file(const index::VectorShape& shape, std::span<const index::VectorEntry> entries,
                      const OldVectors& vectors);

    const OldDatabase& old_;
    const OldCollection& collection_;
    const storage::ShardKey shard_;
    NewDatabase& out_;
    std::vector<Row> rows_;
    uint32_t last_segment_ = 0;
    Digest digest_;
};

Result<Digest> CollectionConverter::run() {
    GRAPE_TRY(find_rows());
    GRAPE_TRY(storage::scan(*old_.store, storage::shard_prefix(Tree::points, shard_),
                            std::bind_front(&CollectionConverter::copy_point, this)));
    GRAPE_TRY(storage::scan(*old_.store, storage::shard_prefix(Tree::ids, shard_),
                            std::bind_front(&CollectionConverter::copy_id, this)));
    for (const auto& record : collection_.record.vectors) GRAPE_TRY(copy_vectors(record));
    for (const Row& row : rows_) {
        if (row.version != 0) digest_.add_version(row.id_hash, row.version);
    }
    // Versions were numbers of commits, so no point has ever had a higher one than this.
    const storage::ShardVersion version = {old_.last_commit, digest_.value()};
    GRAPE_TRY(out_.keys.put(storage::shard_key(shard_), storage::encode(version)));
    GRAPE_TRY(out_.keys.put(storage::collection_key(shard_.collection),
                            storage::encode(collection_.record)));
    return digest_;
}

// Sets the version of each live row to that of its newest payload.
Status CollectionConverter::find_rows() {
    std::unordered_map<uint32_t, uint64_t> deleted;
    for (const storage::ShardChange& change : collection_.changes) {
        for (const uint32_t row : change.deleted) deleted[row] = change.version.number;
    }
    const auto note = [&](std::string_view raw_key, std::string_view) -> Status {
        const auto key = storage::parse_point_key(raw_key);
        if (!key || key->row >= base::limits::rows_per_shard_max) {
            return Status::make_corrupt("store: malformed point key");
        }
        GRAPE_DCHECK(key->row + 1 >= rows_.size());  // keys are sorted by row, then by version
        rows_.resize(key->row + 1);
        const auto deletion = deleted.find(key->row);
        const bool is_deleted = deletion != deleted.end() && deletion->second >= key->version;
        if (!is_deleted && key->version <= old_.last_commit) rows_.back().version = key->version;
        return {};
    };
    return storage::scan(*old_.store, storage::shard_prefix(Tree::points, shard_), note);
}

Status CollectionConverter::copy_point(std::string_view raw_key, std::string_view value) {
    const auto key = storage::parse_point_key(raw_key);
    GRAPE_DCHECK(key && key->row < rows_.size());  // find_rows() has seen it
    Row& row = rows_[key->row];
    if (row.version != key->version) return {};
    GRAPE_ASSIGN(const storage::PointValue point, storage::decode_point(value));
    row.id_hash = base::checksum(point.id);
    digest_.add_payload(row.id_hash, point.payload);
    return out_.keys.put(raw_key, value);
}

// Keeps only the entry of the live row.
Status CollectionConverter::copy_id(std::string_view key, std::string_view value) {
    const uint64_t id_hash = base::checksum(storage::id_of_key(key));
    GRAPE_ASSIGN(const std::vector<storage::IdEntry> entries, storage::decode_id_entries(value));
    for (const storage::IdEntry& entry : entries) {
        if (entry.row >= rows_.size()) continue;
        Row& row = rows_[entry.row];
        if (row.version < entry.created_version || row.id_hash != id_hash) continue;
        row.created = entry.created_version;
        return out_.keys.put(key, storage::encode_id_entries({entry}));
    }
    return {};
}

// Small collections keep their vectors in the store. Tombstones are copied, because they may carry
// the version of their point.
Status CollectionConverter::copy_vectors(const storage::VectorRecord& record) {
    const index::VectorShape shape = {record.id, record.kind, record.datatype, record.size};
    OldVectors vectors(old_, collection_, shape, rows_.size());
    GRAPE_TRY(vectors.load());
    const bool is_small = collection_.sections.empty() && collection_.logged.empty();
    const uint64_t entries_max = snapshot::Sizes().vector_file_bytes / shape.dense_bytes();
    std::vector<index::VectorEntry> entries;
    std::vector<float> values(record.size);
    for (uint32_t number = 0; number < rows_.size(); ++number) {
        Row& row = rows_[number];
        const uint64_t commit = vectors.commit(number);
        if (row.version == 0 || commit < row.created) continue;
        row.version = std::max(row.version, commit);
        GRAPE_ASSIGN(const base::Bytes bytes, vectors.read(number));
        if (!bytes.empty()) {
            vector::decode(bytes.data(), record.datatype, values);
            digest_.add_vector(row.id_hash, record.name, values);
        }
        if (is_small || bytes.empty()) {
            GRAPE_TRY(out_.keys.put(storage::pending_key(shard_, record.id, number, commit),
                                    base::as_text(bytes)));
            continue;
        }
        entries.push_back({number, commit});
        if (entries.size() < entries_max) continue;
        GRAPE_TRY(write_file(shape, entries, vectors));
        entries.clear();
    }
    return entries.empty() ? Status() : write_file(shape, entries, vectors);
}

Status CollectionConverter::write_file(const index::VectorShape& shape,
                                       std::span<const index::VectorEntry> entries,
                                       const OldVectors& vectors) {
    GRAPE_ASSIGN(const std::unique_ptr<storage::BlobWriter> writer,
                 out_.blobs->create(++out_.last_file, storage::BlobKind::vectors));
    const auto next = [&](uint32_t position) { return vectors.read(entries[position].row); };
    GRAPE_ASSIGN(const auto location, index::write_section(*writer, shape, entries, {}, next));
    storage::SegmentRecord segment;
    GRAPE_ASSIGN(segment.blob, writer->finish());
    segment.offset = location.offset;
    segment.length = location.length;
    segment.segment_id = ++last_segment_;
    segment.count = static_cast<uint32_t>(entries.size());
    segment.checkpoint = old_.last_commit;
    return out_.keys.put(storage::segment_key(shard_, shape.id, segment.segment_id),
                         storage::encode(segment));
}

// Copies settings, aliases, idempotency keys and the number of the last commit.
Status copy_database_keys(const OldDatabase& old, backup::BatchWriter& out) {
    const auto copy = std::bind_front(&backup::BatchWriter::put, &out);
    GRAPE_TRY(storage::scan(*old.store, storage::settings_key(), copy));
    GRAPE_TRY(storage::scan(*old.store, storage::alias_prefix(), copy));
    const auto copy_use = [&](std::string_view key, std::string_view value) -> Status {
        GRAPE_ASSIGN(const storage::KeyUse use, storage::old_data::decode_old_key_use(value));
        return use.commit <= old.last_commit ? out.put(key, storage::encode(use)) : Status();
    };
    GRAPE_TRY(storage::scan(*old.store, storage::tree_prefix(Tree::keys), copy_use));
    if (old.last_commit == 0) return {};
    storage::CommitRecord commit;
    commit.number = old.last_commit;
    return out.put(storage::commit_key(commit.number), storage::encode(commit));
}

Result<Digests> fill_directory(const OldDatabase& old, const base::Path& to, uint64_t database_id) {
    storage::stores::StoreOptions options;
    options.directory = to / "store";
    options.database_id = database_id;
    GRAPE_ASSIGN(const auto opened, storage::stores::open_leveldb_store(options));
    NewDatabase out = {backup::BatchWriter(*opened.store),
                       storage::blobs::make_disk_blob_store(to / "files", database_id)};
    Digests digests;
    for (const auto& [number, collection] : old.collections) {
        const std::string& name = collection.record.name;
        const Result<Digest> digest = CollectionConverter(old, collection, out).run();
        if (!digest.ok()) return digest.status().with_context(base::cat("collection '", name, "'"));
        digests[name] = *digest;
    }
    GRAPE_TRY(copy_database_keys(old, out.keys));
    GRAPE_TRY(out.keys.flush());
    GRAPE_TRY(opened.store->sync());
    return digests;
}

}  // namespace

Result<Digests> convert(const base::Path& from, const base::Path& to, uint64_t database_id) {
    GRAPE_ASSIGN(const OldDatabase old, OldDatabase::open(from, database_id));
    const base::Path copy = to.for_copy_of(from);
    GRAPE_ASSIGN(const auto directory, storage::directory::NewDirectory::create(copy, nullptr));
    GRAPE_ASSIGN(Digests digests, fill_directory(old, copy, database_id));
    GRAPE_TRY(directory->complete({database_id, true}));
    return digests;
}

}  // namespace grape::engine::old_data
