// tune_graph(): chooses the layout of a graph by searching it for a sample of its own vectors.
//
// Invariant: the result depends only on the graph, not on the CPU or the number of threads. For
// this reason, the cost of a search is counted, not timed. Not thread-safe: belongs to one graph
// build.
#pragma once

#include <functional>
#include <span>

#include "core/index/graph/built_graph.h"

namespace grape::index::graph {

// Gives the graph one of `formats` and the search defaults for it, or no codes of neighbours if
// there is none. Returns Code::cancelled if `stop` returns true.
base::Status tune_graph(BuiltGraph& graph, std::span<const NeighbourFormat> formats,
                        Workers& workers, const std::function<bool()>& stop);

}  // namespace grape::index::graph
