// Parts: the indexes of one named vector in a snapshot (indexed_vectors.h).
//
// Invariants: a position of a segment is marked `indexed` only if the graph has a node with the
// same row and version. Deleting the vector at such a position also marks the node as `deleted`.
// Searching the graph and the unmarked positions therefore finds every live vector exactly
// once.
// Immutable once it is part of a snapshot. Before that, not thread-safe.
#pragma once

#include "core/base/radix.h"
#include "core/index/cells/cell_set.h"
#include "core/index/cells/unindexed_search.h"
#include "core/index/dense/indexed_vectors.h"
#include "core/index/graph/graph_search.h"

namespace grape::index::dense {

struct GraphState {
    std::shared_ptr<const graph::GraphSegment> segment;
    uint32_t id = 0;             // segment id in the graph's record
    ChunkedBitset deleted = {};  // nodes whose vector was replaced or deleted
    // By row, or kNoNode. Null unless the graph is in memory.
    std::shared_ptr<const std::vector<uint32_t>> nodes = {};
    std::shared_ptr<graph::GraphScratchPool> scratch = std::make_shared<graph::GraphScratchPool>();
    // Whether vectors arrived while it was built. They are added as soon as writes pause, so that a
    // bulk load ends with a complete graph. Not stored.
    bool lags = false;

    // The linked nodes that have the current vectors of these rows.
    std::vector<uint32_t> nodes_of(std::span<const uint32_t> rows) const;
    size_t heap_bytes() const;
};

struct Parts {
    std::optional<GraphState> graph;
    cells::CellSet partitions;  // searches without a filter take only those that the graph lacks
    cells::CellSet tenants;
    bool has_old_records = false;  // the store has an index in a format that is not read any more
    // The record of an unfinished graph, or of unfinished partitions that will replace the graph.
    // The next build continues from it. May be null.
    std::shared_ptr<const storage::SegmentRecord> draft;
    // The codes of the other dense vectors; null without a graph and partitions.
    std::shared_ptr<cells::UnindexedVectors> codes;

    bool is_damaged() const;
};

inline graph::GraphShape graph_shape(const Settings& settings) {
    return {settings.id, settings.shape.datatype, settings.shape.distance, settings.shape.dim};
}

// The numbers of the current vectors that the graph lacks, of those among them that are in the
// partitions, of those that only the graph has, and of the rows of the partitions that are gone.
uint64_t count_unindexed(const IndexedVectors& vectors);
uint64_t count_partitioned(const IndexedVectors& vectors);
uint64_t count_only_in_graph(const IndexedVectors& vectors);
uint64_t count_outdated(const IndexedVectors& vectors);

// Marks the positions of `segments` that the graph contains, and marks all other nodes as deleted.
// Reads every entry of the graph and of the segments in files. Fails with Code::corrupt if a node
// refers to row `rows_high` or higher.
base::Status mark_indexed(GraphState& graph, std::vector<SegmentView>& segments,
                          uint32_t rows_high);

}  // namespace grape::index::dense
