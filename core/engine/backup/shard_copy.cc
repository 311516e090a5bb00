#include "core/engine/backup/shard_copy.h"

#include <algorithm>
#include <map>
#include <utility>

#include "core/engine/backup/batch_writer.h"
#include "core/engine/commit/segment_records.h"
#include "core/engine/maintenance/compaction.h"
#include "core/engine/maintenance/compaction_choice.h"
#include "storage/blobs/blob_store.h"

namespace grape::engine::backup {

using base::Result;
using base::Status;
using storage::BlobKind;
using storage::Tree;

namespace {

constexpr uint64_t kPointsPerReport = 1000, kBytesPerReport = 16u << 20;

class Copier {
  public:
    Copier(const ShardCopy& copy, const std::shared_ptr<const snapshot::Collection>& collection,
           const snapshot::ShardState& state)
        : copy_(copy),
          collection_(collection),
          state_(state),
          rows_(state.rows),
          shard_(collection->shard()),
          out_(*copy.to.store) {}

    Status run();

  private:
    Status copy_files();
    Status copy_section(const storage::Blob& blob, BlobKind kind, uint32_t index,
                        storage::SegmentRecord record);
    Result<storage::BlobIdentity> copy_file(const storage::Blob& blob, BlobKind kind);
    Status copy_point(std::string_view key, storage::PointKey point, std::string_view value);
    Status copy_points();
    Status copy_ids();
    Status copy_id(std::string_view key, std::string_view value, uint64_t& found);
    Status put_tombstones(uint32_t row);
    Status put_vectors();
    Status flush();
    Status check_count(std::string_view what, uint64_t found) const;

    const ShardCopy& copy_;
    const std::shared_ptr<const snapshot::Collection>& collection_;
    const snapshot::ShardState& state_;
    const snapshot::RowTable& rows_;
    const storage::ShardKey shard_;
    BatchWriter out_;
    std::map<uint64_t, storage::BlobIdentity> files_;  // copied files, by their old numbers
};

Status Copier::run() {
    GRAPE_TRY(out_.put(storage::shard_key(shard_), storage::encode(state_.version)));
    GRAPE_TRY(copy_files());
    GRAPE_TRY(copy_points());
    GRAPE_TRY(copy_ids());
    const bool small = files_.empty() && state_.row_files == nullptr &&
                       !maintenance::wants_flush(copy_.from.sizes, state_, true);
    if (small) GRAPE_TRY(put_vectors());
    GRAPE_TRY(out_.flush());
    return small ? Status() : flush();
}

Status Copier::copy_files() {
    for (uint32_t vector = 0; vector < state_.vectors.size(); ++vector) {
        const snapshot::VectorSegments& segments = state_.vectors[vector];
        const uint32_t vector_id = collection_->vector(vector).id;
        for (const index::SegmentView& segment : segments.all) {
            if (!segment.data->in_file()) continue;
            const auto& file = static_cast<const index::VectorFile&>(*segment.data);
            GRAPE_TRY(copy_section(file.blob(), BlobKind::vectors, vector_id,
                                   commit::record_of(file, state_.version.number)));
        }
        for (const index::dense::IndexFile& file : segments.files()) {
            GRAPE_TRY(copy_section(*file.blob, BlobKind::graph,
                                   storage::kGraphIndexBase + vector_id, file.record));
        }
    }
    for (const snapshot::FieldSegments& field : state_.fields) {
        for (const auto& segment : field.files) {
            GRAPE_TRY(copy_section(segment->section().blob(), BlobKind::fields,
                                   storage::kFieldIndexBase + field.number,
                                   commit::record_of(*segment)));
        }
    }
    for (const snapshot::PayloadState::Part& part : state_.payloads.parts()) {
        storage::SegmentRecord record = state_.payloads.record_of(*part.file);
        GRAPE_ASSIGN(record.blob, copy_file(part.file->blob(), BlobKind::payloads));
        files_[record.blob.file_number] = record.blob;
        GRAPE_TRY(
            out_.put(snapshot::payload_file_key(shard_, *part.file), storage::encode(record)));
        GRAPE_TRY(copy_.on_points(0));
    }
    return {};
}

// Copies the file of a section, unless that is done already, and adds the record of the section.
Status Copier::copy_section(const storage::Blob& blob, BlobKind kind, uint32_t index,
                            storage::SegmentRecord record) {
    const uint64_t number = blob.identity().file_number;
    if (!files_.contains(number)) {
        GRAPE_ASSIGN(files_[number], copy_file(blob, kind));
        GRAPE_TRY(copy_.on_points(0));
    }
    record.blob = files_[number];
    return out_.put(storage::segment_key(shard_, index, record.segment_id),
                    storage::encode(record));
}

// A copied file has the same number, and the same bytes unless the copy has another database id.
Result<storage::BlobIdentity> Copier::copy_file(const storage::Blob& blob, BlobKind kind) {
    const uint64_t number = blob.identity().file_number;
    const bool linked =
        !copy_.from_files.empty() &&
        storage::blobs::link_blob_file(copy_.from_files, copy_.to_files, number, kind, copy_.faults)
            .ok();
    if (linked) {
        GRAPE_TRY(blob.verify());
        return blob.identity();
    }
    constexpr uint64_t kPieceBytes = 1u << 20;
    GRAPE_ASSIGN(const std::unique_ptr<storage::BlobWriter> writer,
                 copy_.to.blobs->create(number, kind, collection_->number()));
    for (uint64_t offset = 0; offset < blob.content_bytes(); offset += kPieceBytes) {
        const uint64_t size = std::min(kPieceBytes, blob.content_bytes() - offset);
        GRAPE_ASSIGN(const storage::BlobView piece, blob.read(offset, size));
        GRAPE_TRY(writer->append(piece.bytes()));
    }
    return writer->finish();
}

// A payload of a later pass may have been moved to a file that the snapshot lacks.
Status Copier::copy_point(std::string_view key, storage::PointKey point, std::string_view value) {
    if (point.version <= state_.payloads.moved_until) return out_.put(key, value);
    const Result<storage::PointValue> stored = storage::decode_point(value);
    if (!stored.ok() || !stored->is_moved()) return out_.put(key, value);
    GRAPE_ASSIGN(const std::string payload,
                 snapshot::ShardSnapshot(copy_.from, *collection_, state_).payload(point.row));
    return out_.put(key, storage::encode_point(stored->id, payload));
}

Status Copier::copy_points() {
    uint64_t found = 0, reported = 0, bytes = 0;
    const auto copy = [&](std::string_view key, std::string_view value) -> Status {
        const auto point = storage::parse_point_key(key);
        if (!point) return Status::make_corrupt("store: malformed point key");
        if (!rows_.alive(point->row) || rows_.payload_version(point->row) != point->version) {
            return {};
        }
        GRAPE_TRY(copy_point(key, *point, value));
        bytes += value.size();
        if (++found < reported + kPointsPerReport && bytes < kBytesPerReport) return {};
        bytes = 0;
        return copy_.on_points(found - std::exchange(reported, found));
    };
    GRAPE_TRY(storage::scan(*copy_.from.store, storage::shard_prefix(Tree::points, shard_), copy));
    GRAPE_TRY(copy_.on_points(found - reported));
    return check_count("points", found);
}

Status Copier::copy_ids() {
    uint64_t found = 0;
    GRAPE_TRY(storage::scan(
        *copy_.from.store, storage::shard_prefix(Tree::ids, shard_),
        [&](std::string_view key, std::string_view value) { return copy_id(key, value, found); }));
    return check_count("ids", found);
}

// The store can list several rows for an id. Copies only the row that exists in the snapshot.
Status Copier::copy_id(std::string_view key, std::string_view value, uint64_t& found) {
    GRAPE_ASSIGN(const payload::PointId id, payload::PointId::from_key(storage::id_of_key(key)));
    GRAPE_ASSIGN(const std::vector<storage::IdEntry> entries, storage::decode_id_entries(value));
    for (const storage::IdEntry& entry : entries) {
        if (!rows_.alive(entry.row) || !(rows_.id(entry.row) == id)) continue;
        ++found;
        if (rows_.own_version(entry.row) > entry.created_version)
            GRAPE_TRY(put_tombstones(entry.row));
        return out_.put(key, storage::encode_id_entries({entry}));
    }
    return {};
}

Status Copier::check_count(std::string_view what, uint64_t found) const {
    if (found == rows_.live()) return {};
    return Status::make_corrupt("collection '", collection_->name(), "': expected ", rows_.live(),
                                " ", what, " in the store, found ", found);
}

// A point that was changed may have lost a vector that is still in an older file. Without a
// tombstone, loading the shard without row files would restore it. The tombstone also preserves the
// version of the point.
Status Copier::put_tombstones(uint32_t row) {
    for (uint32_t vector = 0; vector < rows_.vectors(); ++vector) {
        if (!rows_.location(row, vector).none()) continue;
        const uint32_t vector_id = collection_->vector(vector).id;
        GRAPE_TRY(
            out_.put(storage::pending_key(shard_, vector_id, row, rows_.own_version(row)), ""));
    }
    return {};
}

// Writes all vectors of a small shard, which has no files.
Status Copier::put_vectors() {
    for (uint32_t vector = 0; vector < state_.vectors.size(); ++vector) {
        const uint32_t vector_id = collection_->vector(vector).id;
        for (const index::SegmentView& segment : state_.vectors[vector].all) {
            for (uint32_t position = 0; position < segment.length; ++position) {
                if (segment.deleted.test(position)) continue;
                index::VectorEntry entry;
                GRAPE_TRY(segment.data->entries(position, std::span(&entry, 1)));
                GRAPE_ASSIGN(const index::VectorBlock block, segment.data->block(position, 1));
                GRAPE_TRY(
                    out_.put(storage::pending_key(shard_, vector_id, entry.row, entry.version),
                             base::as_text(block.at(position))));
            }
        }
    }
    return {};
}

// Flushes the shard as the source would, but into the copy: writes the vectors and payload index
// entries that are not in files yet, and a row file. Runs on a private copy of the shard without
// its graphs, whose records are written already, and without the source's row files and logs.
Status Copier::flush() {
    auto state = std::make_shared<snapshot::ShardState>(state_);
    state->row_files = nullptr;
    state->log_files.clear();
    for (snapshot::VectorSegments& segments : state->vectors) segments.drop_indexes();
    commit::CommitQueueState database;
    database.database.commit = copy_.commit;
    database.database.put({collection_, std::make_shared<snapshot::LazyShard>(std::move(state))},
                          base::next_writer());
    commit::CommitQueue queue(copy_.to, std::move(database));
    return maintenance::run_compaction(copy_.to, queue, {collection_->number(), {}}).status();
}

}  // namespace

Status copy_shard(const ShardCopy& copy,
                  const std::shared_ptr<const snapshot::Collection>& collection,
                  const snapshot::ShardState& state) {
    return Copier(copy, collection, state).run();
}

}  // namespace grape::engine::backup
