// measure_recall(): searches a finished graph for the queries of a sample, with more and more
// candidates, and counts the results whose exact scores are as good as those of the true ones.
//
// Invariant: the result depends only on the graph and the vectors. For this reason, the cost of a
// search is counted, not timed.
// Not thread-safe: no other thread may use the graph meanwhile.
#pragma once

#include "core/index/graph/graph_segment.h"
#include "core/index/recall/exact_sample.h"

namespace grape::index::recall {

// Sets GraphSegment::recall(). The curve ends a little beyond `target`, or where a scan is cheaper.
// If a packing falls short, it is that of searches without it. The rows
// of `vectors` must be those of the linked nodes. Returns Code::cancelled if `stop` returns true.
base::Status measure_recall(graph::GraphSegment& graph, const DistinctVectors& vectors,
                            const ExactSample& sample, float target,
                            const std::function<bool()>& stop);

}  // namespace grape::index::recall
