#include "core/engine/snapshot/shard_state.h"

#include "core/index/unindexed/unindexed_search.h"
#include "core/query/watch/recall_watch.h"

namespace grape::engine::snapshot {

storage::SegmentRecord PartitionState::record() const {
    const index::partition::VersionRange versions = index->facts().versions;
    return {index->blob().identity(),
            0,
            index->blob().content_bytes(),
            id,
            index->count(),
            versions.last,
            versions.after,
            index->curve().encode()};
}

storage::SegmentRecord record_of(const index::list::ListSet::Part& part) {
    return {.blob = part.file->blob().identity(),
            .segment_id = part.id,
            .count = part.file->entries(),
            .checkpoint = part.file->facts().version,
            .role = storage::IndexRole::lists};
}

std::shared_ptr<query::watch::RecallWatch> VectorSegments::make_watch() {
    return std::make_shared<query::watch::RecallWatch>();
}

const index::SegmentView* VectorSegments::find(uint32_t segment_id) const {
    auto* const hint = places == nullptr ? nullptr : &(*places)[segment_id % places->size()];
    const size_t hinted = hint == nullptr ? 0 : hint->load(std::memory_order_relaxed);
    if (hinted < all.size() && all[hinted].data->id() == segment_id) return &all[hinted];
    for (size_t i = 0; i < all.size(); ++i) {
        if (all[i].data->id() != segment_id) continue;
        if (hint != nullptr) hint->store(static_cast<uint8_t>(i), std::memory_order_relaxed);
        return &all[i];
    }
    return nullptr;
}

uint64_t VectorSegments::current() const {
    uint64_t count = 0;
    for (const index::SegmentView& segment : all) count += segment.current();
    return count;
}

uint64_t VectorSegments::unindexed() const {
    uint64_t count = 0;
    for (const index::SegmentView& segment : all) count += segment.unindexed();
    return count;
}

uint64_t VectorSegments::partitioned() const {
    uint64_t count = 0;
    for (const index::SegmentView& segment : all) count += segment.current_partitioned();
    return count;
}

uint64_t VectorSegments::outdated_entries() const {
    const uint64_t entries = partitions ? partitions->index->count() : 0;
    return entries - std::min(entries, partitioned());
}

std::vector<storage::SegmentRecord> VectorSegments::index_records() const {
    std::vector<storage::SegmentRecord> out;
    if (graph) out.push_back(graph->record());
    if (partitions) out.push_back(partitions->record());
    for (const index::list::ListSet::Part& part : lists.parts()) out.push_back(record_of(part));
    if (draft != nullptr) out.push_back(*draft);
    return out;
}

bool VectorSegments::uses(const storage::SegmentRecord& record) const {
    const uint32_t id = record.segment_id;
    return (graph && graph->id == id) || (partitions && partitions->id == id) ||
           std::ranges::count(lists.parts(), id, &index::list::ListSet::Part::id) != 0 ||
           (draft != nullptr && draft->segment_id == id);
}

void VectorSegments::delete_graph() {
    graph.reset();
    for (index::SegmentView& segment : all) {
        segment.indexed = {};
        segment.deleted_indexed = 0;
    }
    codes = partitions && codes != nullptr ? codes->renewed() : nullptr;
}

void VectorSegments::delete_partitions() {
    partitions.reset();
    for (index::SegmentView& segment : all) {
        segment.partitioned = {};
        segment.deleted_partitioned = 0;
    }
    codes = graph && codes != nullptr ? codes->renewed() : nullptr;
}

index::SegmentView* VectorSegments::find(uint32_t segment_id) {
    return const_cast<index::SegmentView*>(std::as_const(*this).find(segment_id));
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
            if (segment.data->in_file()) bytes += segment.stored_bytes();
        }
    }
    return bytes;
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
        bytes += each.sparse->heap_bytes();
        if (each.graph) bytes += each.graph->scratch->heap_bytes();
        if (each.partitions) bytes += each.partitions->index->heap_bytes();
        bytes += each.lists.heap_bytes();
        if (each.codes != nullptr) bytes += each.codes->heap_bytes();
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

void ShardState::mark_deleted(uint32_t vector, Location location, uint64_t writer) {
    if (location.none()) return;
    index::SegmentView* segment = vectors[vector].find(location.segment);
    GRAPE_DCHECK(segment != nullptr && location.position < segment->length);
    if (segment == nullptr || !segment->mark_deleted(location.position, writer)) return;
    if (segment->indexed.test(location.position))
        mark_node_deleted(vectors[vector], *segment, location.position, writer);
    index::list::ListSet& lists = vectors[vector].lists;
    if (!lists.mark_deleted(*segment, location.position, writer).ok()) lists = {};
}

// If the node cannot be found, for example because its file is unreadable, drops the whole graph:
// it would otherwise keep returning the deleted vector.
void ShardState::mark_node_deleted(VectorSegments& segments, const index::SegmentView& segment,
                                   uint32_t position, uint64_t writer) {
    uint32_t row = 0;
    const bool read = segment.data->rows(position, std::span(&row, 1)).ok();
    const base::Result<uint32_t> node =
        read ? segments.graph->segment->find(row) : base::Result<uint32_t>(index::graph::kNoNode);
    if (node.ok() && *node != index::graph::kNoNode) {
        segments.graph->deleted.set(*node, writer);
    } else {
        segments.delete_graph();
    }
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
