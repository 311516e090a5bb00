// Chooses the codes of neighbours for a graph, by searching it for the queries of a sample.
//
// Invariant: the result depends only on the graph and the sample. For this reason, the cost of a
// search is counted, not timed.
// Thread-safe: no shared state.
#pragma once

#include "core/index/recall/exact_sample.h"

namespace grape::index::recall {

// Returns the fastest of BuiltGraph::formats, or the graph's own one if `stop` returns true. The
// rows of `vectors` must be those of the linked nodes.
graph::NeighbourFormat choose_format(const graph::BuiltGraph& graph, const DistinctVectors& vectors,
                                     const ExactSample& sample, const std::function<bool()>& stop);

}  // namespace grape::index::recall
