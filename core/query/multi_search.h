// Searches multi-vectors with their partitions (index/partition/token_search.h). Those that the
// partitions lack get exact scores.
// Thread-safe: no shared state. The SearchSpace must not change during a call.
#pragma once

#include "core/query/nearest_search.h"

namespace grape::query {

// In these functions, the `vector` of the query has all its tokens.

// The recall that the effort of this query aims at. Missing if all rows get exact scores.
std::optional<float> multi_recall(const SearchSpace& space, const Nearest& query);
// Returns nothing if the caller must score all rows.
base::Result<std::optional<std::vector<Hit>>> run_multi(const SearchSpace& space,
                                                        const Nearest& query);

}  // namespace grape::query
