// Makes every node of a graph reachable from the entry points.
// Not thread-safe: only one thread at a time may work on a graph.
#pragma once

#include <vector>

#include "core/index/graph/graph_blocks.h"

namespace grape::index::graph {

// Returns entry points for a graph of `count` nodes, spread evenly over the node numbers. It
// chooses their number unless some are `wanted`.
std::vector<uint32_t> spread_nodes(uint32_t count, uint32_t wanted = 0);

// Links the nodes that have the same code to a ring. Their distances cannot guide the choice of
// links, so a search would otherwise reach only some of them.
void link_equal_codes(Blocks& blocks, uint32_t degree);

// Gives most nodes at least `wanted` incoming links, so that a search that comes close to a node
// also finds it. If a node has fewer, the nodes that it links to get a link back to it. These links
// use free slots or replace links to nodes that have many incoming links.
void add_in_links(Blocks& blocks, uint32_t degree, uint32_t wanted);

// Links each unreachable node from a reachable one, from one of its own neighbours if possible. No
// node gets more than `degree` links, and reachable nodes stay reachable. Returns all nodes in
// breadth-first order, which places neighbours close together in the file.
std::vector<uint32_t> connect_nodes(Blocks& blocks, uint32_t degree,
                                    const std::vector<uint32_t>& entry_points);

}  // namespace grape::index::graph
