// Chooses the codes of a graph: bytes if they keep the order of near vectors, otherwise floats.
// Thread-safe: no shared state.
#pragma once

#include "core/index/recall/exact_sample.h"

namespace grape::index::recall {

// Returns whether the results of the sample's queries are among the nearest vectors by their codes.
// In a fast graph, it is enough that a search can find them at a low cost; see StoppingRule.
base::Result<bool> keeps_order(const graph::CodeScale& scale, const DistinctVectors& vectors,
                               const ExactSample& sample, bool is_fast);

// Returns the first scale that keeps the order: the usual one, a wider one, or that of floats.
base::Result<graph::CodeScale> choose_scale(const DistinctVectors& vectors,
                                            const ExactSample& sample, bool is_fast);

}  // namespace grape::index::recall
