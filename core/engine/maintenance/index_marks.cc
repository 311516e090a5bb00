#include "core/engine/maintenance/index_marks.h"

#include "core/index/partition/partition_builder.h"
#include "core/index/unindexed/unindexed_search.h"

namespace grape::engine::maintenance {

using base::Status;

namespace {

// Counts the marked vectors that were deleted or replaced after the marks were made. With `graph`,
// also deletes their nodes.
Status count_newly_deleted(index::SegmentView& segment, snapshot::GraphState* graph,
                           uint64_t writer) {
    for (uint32_t position = 0; position < segment.length; ++position) {
        if (!segment.deleted.test(position)) continue;
        if (segment.partitioned.test(position)) ++segment.deleted_partitioned;
        if (graph == nullptr || !segment.indexed.test(position)) continue;
        ++segment.deleted_indexed;
        uint32_t row = 0;
        GRAPE_TRY(segment.data->rows(position, std::span(&row, 1)));
        GRAPE_ASSIGN(const uint32_t node, graph->segment->find(row));
        graph->deleted.set(node, writer);
    }
    return {};
}

}  // namespace

base::Result<CurrentVector> CurrentVector::find(const snapshot::Services& services,
                                                uint32_t collection, uint32_t vector_id) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
    const snapshot::CollectionState* found = snapshot->state().collections.find(collection);
    const auto number =
        found != nullptr ? found->collection->number_of_vector(vector_id) : std::nullopt;
    if (!number) return CurrentVector();
    GRAPE_ASSIGN(auto shard, found->shard->get());
    return CurrentVector{found->collection, std::move(shard), *number};
}

index::partition::FindPlace CurrentVector::places() const {
    return [this](const index::partition::Estimate& entry) {
        index::partition::Place place{.row = entry.item};
        const auto* const segment = shard->locate(number, place.row, &place.position);
        if (segment != nullptr) place.data = segment->data.get();
        return place;
    };
}

Status IndexMarks::make(snapshot::Services& services, const CurrentVector& vector,
                        std::optional<snapshot::GraphState> graph,
                        std::optional<snapshot::PartitionState> partitions, bool ends_graph) {
    marked_ = vector.segments();
    has_new_graph_ = graph.has_value();
    if (graph || ends_graph) marked_.delete_graph();
    if (graph) {
        GRAPE_TRY(snapshot::mark_indexed(*graph, marked_.all, vector.shard->rows.high(),
                                         base::next_writer()));
        marked_.graph = std::move(graph);
    }
    if (partitions) marked_.partitions = std::move(partitions);
    if (marked_.partitions) {
        GRAPE_TRY(index::partition::mark_partitioned(*marked_.partitions->index, marked_.all));
    }
    if (vector.collection->vector(vector.number).kind != vector::VectorKind::dense) return {};
    marked_.codes = std::make_shared<index::unindexed::UnindexedVectors>(
        vector.collection->flat_shape(vector.number), &services.pinned_memory);
    // The first search must not pay for the vectors that arrived during the build.
    return *marked_.is_searched ? marked_.codes->encode(marked_.all) : Status();
}

Status IndexMarks::apply(snapshot::VectorSegments& now, uint32_t id, uint64_t writer) const {
    // A commit may have dropped the old graph since, and the codes leave out its vectors.
    const bool has_lost_graph = !has_new_graph_ && marked_.graph && !now.graph;
    now.partitions = marked_.partitions;
    if (has_new_graph_ || !marked_.graph) {
        now.delete_graph();
        now.graph = marked_.graph;
    }
    (has_new_graph_ ? now.graph->id : now.partitions->id) = id;
    now.codes = has_lost_graph ? marked_.codes->renewed() : marked_.codes;
    for (index::SegmentView& segment : now.all) {
        const index::SegmentView* const same = marked_.find(segment.data->id());
        if (same == nullptr) continue;  // in memory, so without marks
        if (has_new_graph_) segment.indexed = same->indexed;
        segment.partitioned = same->partitioned;
        segment.deleted_partitioned = 0;
        if (segment.deleted.count() == same->deleted.count()) continue;
        GRAPE_TRY(count_newly_deleted(segment, has_new_graph_ ? &*now.graph : nullptr, writer));
    }
    return {};
}

}  // namespace grape::engine::maintenance
