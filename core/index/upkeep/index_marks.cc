#include "core/index/upkeep/index_marks.h"

#include "core/index/partition/partition_builder.h"

namespace grape::index::upkeep {

using base::Status;

namespace {

// Counts the marked vectors that were deleted or replaced after the marks were made. With `graph`,
// also deletes their nodes.
Status count_newly_deleted(SegmentView& segment, dense::GraphState* graph, uint64_t writer) {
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

Status IndexMarks::make(const Host& host, const Current& vector,
                        std::optional<dense::GraphState> graph,
                        std::optional<dense::PartitionState> partitions, bool ends_graph) {
    marked_ = *vector.vectors;
    has_new_graph_ = graph.has_value();
    if (graph || ends_graph) marked_.drop_graph();
    if (graph) {
        GRAPE_TRY(dense::mark_indexed(*graph, marked_.all, vector.rows_high));
        marked_.parts().graph = std::move(graph);
    }
    if (partitions) marked_.parts().partitions = std::move(partitions);
    if (marked_.parts().partitions) {
        GRAPE_TRY(partition::mark_partitioned(*marked_.parts().partitions->index, marked_.all));
    }
    if (!vector.settings.is_dense()) return {};
    marked_.parts().codes =
        std::make_shared<unindexed::UnindexedVectors>(vector.settings.shape, &host.code_memory);
    // The first search must not pay for the vectors that arrived during the build.
    return *marked_.is_searched ? marked_.parts().codes->encode(marked_.all) : Status();
}

Status IndexMarks::apply(dense::IndexedVectors& now, uint32_t id, uint64_t writer) const {
    // A commit may have dropped the old graph since, and the codes leave out its vectors.
    const bool has_lost_graph = !has_new_graph_ && marked_.parts().graph && !now.parts().graph;
    now.parts().partitions = marked_.parts().partitions;
    if (has_new_graph_ || !marked_.parts().graph) {
        now.drop_graph();
        now.parts().graph = marked_.parts().graph;
    }
    (has_new_graph_ ? now.parts().graph->id : now.parts().partitions->id) = id;
    now.parts().codes = has_lost_graph ? marked_.parts().codes->renewed() : marked_.parts().codes;
    for (SegmentView& segment : now.all) {
        const SegmentView* const same = marked_.find(segment.data->id());
        if (same == nullptr) continue;  // in memory, so without marks
        if (has_new_graph_) segment.indexed = same->indexed;
        segment.partitioned = same->partitioned;
        segment.deleted_partitioned = 0;
        if (segment.deleted.count() == same->deleted.count()) continue;
        GRAPE_TRY(
            count_newly_deleted(segment, has_new_graph_ ? &*now.parts().graph : nullptr, writer));
    }
    return {};
}

}  // namespace grape::index::upkeep
