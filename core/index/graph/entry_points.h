// find_landmarks(): finds the nodes that a graph needs as entry points besides evenly spread ones.
//
// A search rarely leaves a cluster that has more nodes than it keeps candidates, and rarely arrives
// in a small, remote region. So each isolated cluster gets a landmark, and so do the nodes that are
// furthest from all others. Needs only the codes, so that the search for links can use them too.
//
// Invariant: the same codes give the same landmarks on every CPU.
// Thread-safe: no shared state.
#pragma once

#include <functional>
#include <vector>

#include "core/base/result.h"
#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_code.h"

namespace grape::index::graph {

// Returns at most 3,000 nodes, in ascending order. The landmark of a cluster is its first node.
// The nodes before `first_new` are kept from an older graph. Returns Code::cancelled if `stop`
// returns true.
base::Result<std::vector<uint32_t>> find_landmarks(const GraphShape& shape, const Blocks& blocks,
                                                   uint32_t first_new,
                                                   const std::function<bool()>& stop);

}  // namespace grape::index::graph
