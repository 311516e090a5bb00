#include "core/engine/backup/shard_copy.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "core/engine/backup/batch_writer.h"
#include "core/engine/commit/segment_records.h"
#include "core/engine/maintenance/compaction.h"
#include "core/engine/maintenance/compaction_choice.h"
#include "core/engine/payloads/rewrite_payloads.h"
#include "core/index/dense/clean_copies.h"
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
          target_(copy.as != nullptr ? copy.as : collection),
          state_(state),
          rows_(state.rows),
          shard_(target_->shard()),
          out_(*copy.to.store, copy.as != nullptr) {}

    Status run();

  private:
    Status find_deleted_data();
    Status copy_files();
    Status put_record(std::string_view key, const storage::SegmentRecord& record);
    Status copy_section(const storage::Blob& blob, BlobKind kind, uint32_t index,
                        storage::SegmentRecord record);
    Result<storage::BlobIdentity> copy_file(const storage::Blob& blob, BlobKind kind);
    Status copy_point(storage::PointKey point, std::string_view value);
    Status copy_points();
    Status copy_ids();
    Status copy_id(std::string_view key, std::string_view value, uint64_t& found);
    Status put_tombstones(uint32_t row);
    Status put_vectors();
    Status open_own_fields(snapshot::ShardState& state);
    Status flush();
    Status check_count(std::string_view what, uint64_t found) const;

    const ShardCopy& copy_;
    const std::shared_ptr<const snapshot::Collection>& collection_;
    const std::shared_ptr<const snapshot::Collection>& target_;
    const snapshot::ShardState& state_;
    const snapshot::RowTable& rows_;
    const storage::ShardKey shard_;  // of the target
    BatchWriter out_;
    std::map<uint64_t, storage::BlobIdentity> files_;  // copied files, by their old numbers
    // What removes deleted data. Files that flush() replaces are not copied.
    std::vector<maintenance::CompactionPlan> compactions_;
    std::vector<size_t> rewritten_payloads_;  // ascending places in PayloadState::parts()
    std::map<uint64_t, index::dense::WriteContent> clean_indexes_;
};

Status Copier::run() {
    GRAPE_TRY(out_.put(storage::shard_key(shard_), storage::encode(state_.version)));
    if (!copy_.keeps_deleted_data) GRAPE_TRY(find_deleted_data());
    GRAPE_TRY(copy_files());
    GRAPE_TRY(copy_points());
    GRAPE_TRY(copy_ids());
    const bool small = files_.empty() && state_.row_files == nullptr &&
                       !maintenance::wants_flush(copy_.from.sizes, state_, true);
    if (small) GRAPE_TRY(put_vectors());
    GRAPE_TRY(out_.flush());
    return small ? Status() : flush();
}

Status Copier::find_deleted_data() {
    GRAPE_DCHECK(copy_.as == nullptr);  // flush() deletes files by their old numbers
    const auto skip = [this](const storage::Blob& blob) {
        files_[blob.identity().file_number] = blob.identity();
    };
    snapshot::ShardState without_rows = state_;
    without_rows.row_files = nullptr;
    compactions_ = maintenance::plans_for_deleted_data(target_->number(), without_rows, false);
    for (const maintenance::CompactionPlan& plan : compactions_) {
        for (const snapshot::VectorSegments& segments : state_.vectors) {
            for (const index::SegmentView& segment : segments.all) {
                if (std::ranges::count(plan.files, segment.data->id()) != 0)
                    skip(static_cast<const index::VectorFile&>(*segment.data).blob());
            }
        }
        if (!plan.all_indexes) continue;
        for (const snapshot::FieldSegments& field : state_.fields) {
            for (const auto& segment : field.files) skip(segment->section().blob());
        }
    }
    const auto parts = state_.payloads.parts();
    for (size_t part = 0; part < parts.size(); ++part) {
        GRAPE_ASSIGN(const uint32_t dead, payloads::count_dead(*parts[part].file, rows_));
        if (dead == 0) continue;
        rewritten_payloads_.push_back(part);
        skip(parts[part].file->blob());
    }
    for (const snapshot::VectorSegments& segments : state_.vectors) {
        GRAPE_ASSIGN(auto copies, index::dense::clean_copies(segments, rows_.high()));
        clean_indexes_.merge(copies);
    }
    return {};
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
        GRAPE_TRY(put_record(snapshot::payload_file_key(shard_, record.blob), record));
    }
    return {};
}

// Writes the record at once, so that garbage collection finds the file after a failure.
Status Copier::put_record(std::string_view key, const storage::SegmentRecord& record) {
    out_.remove(storage::file_key(record.blob.file_number));
    GRAPE_TRY(out_.put(key, storage::encode(record)));
    GRAPE_TRY(out_.flush());
    return copy_.on_points(0);
}

Status Copier::copy_section(const storage::Blob& blob, BlobKind kind, uint32_t index,
                            storage::SegmentRecord record) {
    GRAPE_ASSIGN(record.blob, copy_file(blob, kind));
    return put_record(storage::segment_key(shard_, index, record.segment_id), record);
}

// Does nothing if the file is copied already.
Result<storage::BlobIdentity> Copier::copy_file(const storage::Blob& blob, BlobKind kind) {
    const uint64_t old_number = blob.identity().file_number;
    if (const auto known = files_.find(old_number); known != files_.end()) return known->second;
    storage::BlobIdentity& copied = files_[old_number] = blob.identity();
    if (copy_.as != nullptr) {
        copied.linked_number = copied.written_number();
        GRAPE_ASSIGN(copied.file_number, copy_.to.next_file_number());
    }
    const auto clean = clean_indexes_.find(old_number);
    if (clean == clean_indexes_.end() && !copy_.from_files.empty() &&
        storage::blobs::link_blob_file({copy_.from_files, old_number},
                                       {copy_.to_files, copied.file_number}, kind, copy_.faults)
            .ok()) {
        if (copy_.as == nullptr) GRAPE_TRY(blob.verify());
        return copied;
    }
    GRAPE_ASSIGN(const std::unique_ptr<storage::BlobWriter> writer,
                 copy_.to.blobs->create(copied.file_number, kind, target_->number()));
    GRAPE_TRY(clean != clean_indexes_.end() ? clean->second(*writer)
                                            : writer->append_until(blob, blob.content_bytes()));
    GRAPE_ASSIGN(copied, writer->finish());
    return copied;
}

// A payload of a later pass may have been moved to a file that the snapshot lacks.
Status Copier::copy_point(storage::PointKey point, std::string_view value) {
    const std::string key = storage::point_key(shard_, point.row, point.version);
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
        GRAPE_TRY(copy_point(*point, value));
        bytes += value.size();
        if (++found < reported + kPointsPerReport && bytes < kBytesPerReport) return {};
        bytes = 0;
        return copy_.on_points(found - std::exchange(reported, found));
    };
    GRAPE_TRY(storage::scan(*copy_.from.store,
                            storage::shard_prefix(Tree::points, collection_->shard()), copy));
    GRAPE_TRY(copy_.on_points(found - reported));
    return check_count("points", found);
}

Status Copier::copy_ids() {
    uint64_t found = 0;
    GRAPE_TRY(storage::scan(
        *copy_.from.store, storage::shard_prefix(Tree::ids, collection_->shard()),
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
        return out_.put(storage::id_key(shard_, id), storage::encode_id_entries({entry}));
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

// A flush deletes the files of payload indexes that it merges, so it must not see those of the
// source, whose numbers are still in use.
Status Copier::open_own_fields(snapshot::ShardState& state) {
    for (snapshot::FieldSegments& field : state.fields) {
        for (auto& segment : field.files) {
            const index::field::FieldSection& section = segment->section();
            GRAPE_ASSIGN(std::shared_ptr<storage::Blob> blob,
                         copy_.to.files->open(files_.at(section.blob().identity().file_number),
                                              BlobKind::fields, target_->side_placement()));
            GRAPE_ASSIGN(segment,
                         index::field::FieldSegment::open(std::move(blob), section.location(),
                                                          field.type, segment->id()));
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
    if (copy_.as != nullptr) GRAPE_TRY(open_own_fields(*state));
    commit::CommitQueueState database;
    database.database.commit = copy_.commit;
    database.database.put({target_, std::make_shared<snapshot::LazyShard>(std::move(state))},
                          base::next_writer());
    commit::CommitQueue queue(copy_.to, std::move(database));
    if (compactions_.empty()) compactions_.push_back({target_->number(), {}});
    for (const maintenance::CompactionPlan& plan : compactions_) {
        GRAPE_TRY(maintenance::run_compaction(copy_.to, queue, plan).status());
        GRAPE_TRY(copy_.on_points(0));
    }
    // A file without live payloads leaves the list, which moves the later ones.
    for (const size_t part : std::views::reverse(rewritten_payloads_)) {
        const auto shard = payloads::CurrentShard::find(copy_.to, target_->number());
        GRAPE_TRY(payloads::rewrite_files(copy_.to, queue, shard, {part, 1}, {}));
        GRAPE_TRY(copy_.on_points(0));
    }
    return {};
}

}  // namespace

Status copy_shard(const ShardCopy& copy,
                  const std::shared_ptr<const snapshot::Collection>& collection,
                  const snapshot::ShardState& state) {
    return Copier(copy, collection, state).run();
}

}  // namespace grape::engine::backup
