// Combines the results of several searches into one ranking. Thread-safe: pure functions.
#pragma once

#include <span>
#include <vector>

#include "core/index/top_k.h"
#include "core/query/nearest.h"

namespace grape::query {

// The results of one search, best first.
struct Ranking {
    std::vector<Hit> hits;
    bool lower_is_better = false;  // the scores are distances
};

// Reciprocal rank fusion: a hit at position p of a ranking (from 0) with weight w counts
// 1 / ((p + 1) / w + k - 1). `weights` has one element for each ranking, or is empty.
std::vector<Hit> fuse_ranks(std::span<const Ranking> rankings, uint32_t k,
                            std::span<const float> weights, const index::RowOrder& order);
// Distribution-based score fusion: the scores of each ranking are scaled so that three standard
// deviations below and above their mean become 0 and 1, and then weighted and added. Smaller
// distances count more.
std::vector<Hit> fuse_scores(std::span<const Ranking> rankings, const index::RowOrder& order,
                             std::span<const float> weights = {});

// Sorts hits by score, the highest first, and then by `order`. Vectors with huge elements can have
// infinite scores, or scores that are not numbers. These are made finite, as in all searches.
void sort_hits(std::vector<Hit>& hits, const index::RowOrder& order);

}  // namespace grape::query
