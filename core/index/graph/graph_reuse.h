// load_kept(): copies the remaining nodes of an old graph to a new one, which the builder then
// extends.
// Not thread-safe: belongs to one graph build.
#pragma once

#include "core/index/chunked_bitset.h"
#include "core/index/graph/graph_builder.h"

namespace grape::index::graph {

// Copies the linked nodes of `old` that are not in `dead` to the first nodes of `graph`, in the
// same order, with their entries, codes and links. A node that linked to deleted nodes, or has more
// links than the new graph allows, gets new links, chosen from its remaining neighbours and the
// neighbours of the deleted ones. Returns Code::corrupt if a link is out of range. After
// Code::cancelled, it can be called again.
base::Status load_kept(const GraphSegment& old, const ChunkedBitset& dead, BuiltGraph& graph,
                       Workers& workers, const std::function<bool()>& stop);

}  // namespace grape::index::graph
