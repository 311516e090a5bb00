// find_originals(): finds the vectors that are equal, so that they can share a node of a graph.
// Thread-safe: no shared state.
#pragma once

#include "core/index/graph/graph_builder.h"

namespace grape::index::recall {

inline constexpr uint32_t kZeroVector = UINT32_MAX;

// Returns for each vector the number of the first one with the same bytes, or kZeroVector for a
// zero vector with the cosine distance. Returns Code::cancelled if `stop` returns true.
base::Result<std::vector<uint32_t>> find_originals(const graph::GraphShape& shape, uint32_t count,
                                                   const graph::ReadVectors& read,
                                                   const std::function<bool()>& stop);

}  // namespace grape::index::recall
