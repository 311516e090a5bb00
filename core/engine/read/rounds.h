// What pages and groups share: both run a search several times, each time deeper, and keep the
// results of earlier rounds (docs/design/0019). A database and a cluster differ only in how they
// run one round. Thread-safe: no shared state.
#pragma once

#include <algorithm>
#include <functional>
#include <unordered_set>
#include <vector>

#include "core/base/limits.h"
#include "core/request/messages.h"

namespace grape::engine::read {

struct RoundHit {
    payload::PointId id;
    float score = 0;
    uint32_t row = 0;  // tells the RunRound that found the point where it is
};

struct Round {
    std::vector<RoundHit> hits;  // best first
    bool lower_is_better = false;
};

// Runs a search once, with the limits that it has. Its offset is 0.
using RunRound = std::function<base::Result<Round>(const request::QueryPoints& search)>;

using SeenIds = std::unordered_set<payload::PointId>;

// Each round is so many times as deep as the one before.
inline constexpr uint64_t kRoundGrowth = 4;

inline uint64_t grown_limit(uint64_t limit, uint64_t times = kRoundGrowth) {
    constexpr uint64_t kMax = base::limits::result_count_max;
    return times != 0 && limit > kMax / times ? kMax : limit * times;
}

// Turns `expand` off at all levels.
inline void fix_limits(std::vector<request::Prefetch>& prefetches) {
    for (request::Prefetch& each : prefetches) {
        each.expand = false;
        fix_limits(each.prefetch);
    }
}

// Returns whether the score of a point depends on which other points the search finds. Such scores
// cannot be compared between rounds. `search` is a QueryPoints or a Prefetch.
template <typename Search>
bool has_relative_scores(const Search& search) {
    return std::holds_alternative<request::Fusion>(search.query) ||
           std::holds_alternative<request::Question>(search.query) ||
           (std::holds_alternative<request::FormulaQuery>(search.query) &&
            std::ranges::any_of(search.prefetch, has_relative_scores<request::Prefetch>));
}

// The order of results: by score, then by id.
struct BetterHit {
    bool lower_is_better = false;

    bool operator()(const RoundHit& a, const RoundHit& b) const {
        if (a.score == b.score) return a.id < b.id;
        return lower_is_better ? a.score < b.score : a.score > b.score;
    }
};

}  // namespace grape::engine::read
