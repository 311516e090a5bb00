// GraphState: the graph of one named vector in a snapshot, and which of its nodes are deleted.
//
// Invariants: a position of a segment is marked `indexed` only if the graph has a node with the
// same row and version. Deleting the vector at such a position also marks the node as `deleted`.
// Searching the graph and the unmarked positions therefore finds every live vector exactly
// once.
// Immutable once it is part of a snapshot. Before that, not thread-safe.
#pragma once

#include <memory>
#include <vector>

#include "core/index/graph/graph_search.h"
#include "storage/record_codec.h"

namespace grape::engine::snapshot {

struct GraphState {
    std::shared_ptr<const index::graph::GraphSegment> segment;
    uint32_t id = 0;              // segment id in the graph's record
    base::ChunkedBitset deleted;  // nodes whose vector was replaced or deleted
    std::shared_ptr<index::graph::GraphScratchPool> scratch;
    // Whether vectors arrived while it was built. They are added as soon as writes pause, so that a
    // bulk load ends with a complete graph. Not stored.
    bool lags = false;

    // Creates the state of a graph without deleted nodes.
    static GraphState of(std::shared_ptr<const index::graph::GraphSegment> graph);
    storage::SegmentRecord record() const;
};

// Marks the positions of `segments` that the graph contains, and marks all other nodes as deleted.
// Reads every entry of the graph and of the segments in files. Fails with Code::corrupt if a node
// refers to row `rows_high` or higher.
base::Status mark_indexed(GraphState& graph, std::vector<index::SegmentView>& segments,
                          uint32_t rows_high, uint64_t writer);

}  // namespace grape::engine::snapshot
