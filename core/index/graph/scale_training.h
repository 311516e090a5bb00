// Trains the scale that quantises the vectors of a graph.
// Thread-safe: no shared state.
#pragma once

#include "core/index/graph/graph_builder.h"

namespace grape::index::graph {

// The number of vectors, out of `count`, that a scale is trained on.
uint32_t scale_sample(const GraphShape& shape, uint64_t count);

// Trains a scale on a sample of the vectors. For the dot product, it also reads all vectors to find
// the longest one. `count` must be at least 1. For `width`, see CodeScale::train().
base::Result<CodeScale> train_scale(const GraphShape& shape, uint32_t count,
                                    const ReadVectors& read, float width = 1);

// Returns false if, with the dot product, a vector is longer than norm_max. The code of such a
// vector is further from every query than its score suggests.
base::Result<bool> lengths_fit(const CodeScale& scale, uint32_t count, const ReadVectors& read);

}  // namespace grape::index::graph
