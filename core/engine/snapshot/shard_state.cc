#include "core/engine/snapshot/shard_state.h"

#include "core/index/vector_file.h"
#include "core/query/watch/recall_watch.h"

namespace grape::engine::snapshot {
namespace {

const index::VectorFile& file_of(const index::SegmentView& segment) {
    return static_cast<const index::VectorFile&>(*segment.data);
}

}  // namespace

std::shared_ptr<query::watch::RecallWatch> VectorSegments::make_watch() {
    return std::make_shared<query::watch::RecallWatch>();
}

uint64_t ShardState::live_vector_bytes() const {
    uint64_t bytes = 0;
    for (const VectorSegments& each : vectors) {
        for (const index::SegmentView& segment : each.all) {
            bytes += segment.stored_bytes() - segment.deleted_bytes();
        }
    }
    return bytes;
}

uint64_t ShardState::file_vector_bytes() const {
    uint64_t bytes = 0;
    for (const VectorSegments& each : vectors) {
        for (const index::SegmentView& segment : each.all) {
            if (segment.data->in_file()) bytes += file_of(segment).file_bytes();
        }
    }
    return bytes;
}

std::set<const storage::Blob*> ShardState::blobs() const {
    std::set<const storage::Blob*> out;
    for (const VectorSegments& each : vectors) {
        for (const index::SegmentView& segment : each.all) {
            if (segment.data->in_file()) out.insert(&file_of(segment).blob());
        }
        for (const index::dense::IndexFile& file : each.files()) out.insert(file.blob);
    }
    for (const FieldSegments& field : fields) {
        for (const auto& segment : field.files) out.insert(&segment->section().blob());
    }
    for (const PayloadState::Part& part : payloads.parts()) out.insert(&part.file->blob());
    if (row_files == nullptr) return out;
    for (const auto& file : row_files->files()) out.insert(&file->blob());
    return out;
}

uint64_t ShardState::changed_row_bytes() const {
    const uint64_t row_bytes =
        sizeof(payload::PointId) + 2 * sizeof(uint64_t) + vectors.size() * sizeof(Location);
    return rows.overlay().size() * RowLeaf::kRows * row_bytes + unflushed_field_bytes();
}

size_t ShardState::heap_bytes() const {
    size_t bytes = sizeof(*this) + rows.overlay().size() * sizeof(RowLeaf) + row_sets.heap_bytes();
    bytes += payloads.heap_bytes() + row_hints->heap_bytes();
    for (const FieldSegments& each : fields) bytes += each.heap_bytes();
    for (const VectorSegments& each : vectors) {
        for (const index::SegmentView& segment : each.all)
            bytes += segment.data->heap_bytes(segment.length);
        bytes += each.sparse->heap_bytes() + each.index_heap_bytes();
    }
    return bytes;
}

void ShardState::change_vectors(const Collection& before, const Collection& after,
                                uint64_t writer) {
    std::vector<std::optional<uint32_t>> old_numbers;
    std::vector<VectorSegments> changed(after.vectors());
    unflushed_bytes = 0;
    for (uint32_t vector = 0; vector < after.vectors(); ++vector) {
        old_numbers.push_back(before.number_of_vector(after.vector(vector).id));
        if (!old_numbers.back()) continue;
        changed[vector] = std::move(vectors[*old_numbers.back()]);
        for (const index::SegmentView& segment : changed[vector].all) {
            if (!segment.data->in_file()) unflushed_bytes += segment.stored_bytes();
        }
    }
    vectors = std::move(changed);
    if (row_files != nullptr) row_files = RowFiles::make(row_files->files(), after.vector_ids());
    rows.change_vectors(old_numbers, row_files, writer);
    rows.set_version_min(after.record().vector_deleted_version);
}

std::pair<Location, uint8_t*> ShardState::append_vector(const Collection& collection,
                                                        uint32_t vector, index::VectorEntry entry,
                                                        uint32_t size_bytes) {
    VectorSegments& segments = vectors[vector];
    if (!segments.last_is_open) {
        auto made = std::make_shared<index::VectorMemorySegment>(
            next_segment_id++, collection.vector_shape(vector).row_bytes());
        segments.all.push_back({std::move(made), 0, {}});
        segments.last_is_open = true;
    }
    index::SegmentView& segment = segments.all.back();
    // Writing to a shared segment is safe: readers only use positions below the length in their
    // snapshot, and only the commit queue writes at higher positions.
    auto* memory = const_cast<index::VectorMemorySegment*>(
        static_cast<const index::VectorMemorySegment*>(segment.data.get()));
    const Location location{memory->id(), segment.length++};
    unflushed_bytes += size_bytes;
    return {location, memory->put(location.position, entry.row, entry.version, size_bytes)};
}

void ShardState::remove(uint32_t row, uint64_t writer) {
    for (uint32_t vector = 0; vector < vectors.size(); ++vector)
        mark_deleted(vector, rows.location(row, vector), writer);
    payloads.note_dead(row, rows.payload_version(row));
    rows.remove(row, writer);
}

void ShardState::mark_deleted(uint32_t vector, Location location, uint64_t writer) {
    if (location.none()) return;
    index::SegmentView* segment = vectors[vector].find(location.segment);
    GRAPE_DCHECK(segment != nullptr && location.position < segment->length);
    if (segment != nullptr) vectors[vector].mark_deleted(*segment, location.position, writer);
}

const FieldSegments* ShardState::field(uint32_t number) const {
    for (const FieldSegments& each : fields) {
        if (each.number == number) return &each;
    }
    return nullptr;
}

FieldSegments* ShardState::field(uint32_t number) {
    return const_cast<FieldSegments*>(std::as_const(*this).field(number));
}

uint64_t ShardState::unflushed_field_bytes() const {
    uint64_t bytes = 0;
    for (const FieldSegments& each : fields) bytes += each.memory_bytes();
    return bytes;
}

const index::SegmentView* ShardState::locate(uint32_t vector, uint32_t row,
                                             uint32_t* position) const {
    const Location location = rows.location(row, vector);
    const index::SegmentView* const segment =
        location.none() ? nullptr : vectors[vector].find(location.segment);
    *position = location.position;
    return segment != nullptr && location.position < segment->length ? segment : nullptr;
}

base::Result<index::VectorBlock> ShardState::vector_at(uint32_t vector, Location location) const {
    const index::SegmentView* segment = vectors[vector].find(location.segment);
    if (segment == nullptr || location.position >= segment->length) {
        return base::Status::make_corrupt("a row refers to a vector that is not in any segment");
    }
    return segment->data->block(location.position, 1);
}

}  // namespace grape::engine::snapshot
