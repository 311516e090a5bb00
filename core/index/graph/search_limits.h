// SearchLimits: decides which nodes a SketchSearch (sketch_search.h) still has to visit.
// Not thread-safe: belongs to one search.
#pragma once

#include <cmath>
#include <cstring>

#include "core/index/graph/beam_search.h"

namespace grape::index::graph {

// The search ignores nodes that are further away than candidate number `ef`, or than candidate
// number `rank`, the last result, by more than the share `slack`. Hard queries get more effort:
//  - With a `slack`, up to three times `ef` nodes count if they are nearly as near as that result.
//  - Nodes that codes cannot tell from that result count until the pool is full.
struct StoppingRule {
    size_t ef = 1, rank = 1;
    float slack = 0;         // 0: no limit
    bool adapts_ef = false;  // whether to apply ef_under_filter()
    bool is_fixed = false;   // whether the pool keeps exactly the `ef` nearest nodes
};

// If only a share of the nodes near the query passes a filter, a search also visits the other nodes
// between its candidates. Fewer than `ef` candidates then give the same recall.
inline uint64_t ef_under_filter(uint64_t ef, uint64_t results, double share) {
    const auto fewer = static_cast<uint64_t>(static_cast<double>(ef) * std::sqrt(share));
    return std::min(ef, std::max(fewer, 2 * results + 4));
}

// Beyond this candidate, such a search expands only the nodes that pass the filter. The links of
// the many nearer nodes lead to nearly all of them.
inline uint64_t passing_rank(uint64_t ef, uint64_t results, double share) {
    return std::max(static_cast<uint64_t>(4 * static_cast<double>(ef) * share), results * 8 / 5);
}

// Applies a StoppingRule to the pool of one search.
class SearchLimits {
  public:
    SearchLimits(StoppingRule rule, size_t code_bytes, CandidatePool& pool);

    // Estimates are lowered by so many standard deviations of their errors.
    static constexpr float margin = 0.7F;

    // Nodes at this distance or further away are no candidates.
    uint32_t distance() const { return distance_; }
    // Nodes with this estimate or a higher one are ignored.
    float estimate() const { return estimate_; }
    // From this estimate on, nodes are ignored unless they may be results.
    float passing_estimate() const { return passing_estimate_; }
    // Whether the links of a node are worth following. Its block has been read anyway.
    bool leads_on(uint32_t distance) const { return distance - distance / 11 < distance_; }
    // Finds out whether the query lies outside of a tight cluster of results: whether the last one
    // is much nearer to two of three others than to the query. Returns false if reading failed.
    template <typename Nodes>
    bool examine_results(Nodes& nodes, const BeamQuery& query, AlignedBytes& copy,
                         bool* is_outside) const;
    // The part of the usual entry points that walks consider. Searches with a low `ef` prefer
    // speed.
    size_t eighths_of_walks() const {
        return rule_.ef < 15 ? 0 : std::min<size_t>(rule_.ef / 5, 8);
    }
    // Keeps the entry points from which a walk may lead to a nearer cluster, nearest first. Each
    // has its estimate in the upper half.
    void keep_promising(std::vector<uint64_t>& starts) const;

    bool needs_deviations() const { return doubt_ > 0; }
    // `deviation` is that of the node's estimate, or 0 if none are needed.
    void add_result(uint32_t distance, uint32_t node, float deviation);
    void add_excluded() { ++excluded_; }  // a node that is deleted or fails the filter
    // A low guess, from the share of the nodes that have passed the filter so far.
    uint64_t visits_expected() const {
        return (accepted_ + excluded_) * 2 * rule_.rank / (accepted_ + 3);
    }

  private:
    uint32_t limit_for(size_t ef);
    void set_margins(uint32_t last, size_t ef);

    const StoppingRule rule_;
    const size_t code_bytes_;
    CandidatePool& pool_;
    uint32_t distance_ = UINT32_MAX;
    float estimate_ = HUGE_VALF, passing_estimate_ = HUGE_VALF;
    const float doubt_;    // in deviations; see add_result()
    float deviation_ = 0;  // of the latest results
    // The limits that follow from the distance of the last result and from `ef`.
    struct {
        uint32_t last = 0;
        size_t ef = 0;
        uint32_t slack = UINT32_MAX, near = 0, blurred = 0;
    } margins_;
    size_t accepted_ = 0, excluded_ = 0;
};

template <typename Nodes>
bool SearchLimits::examine_results(Nodes& nodes, const BeamQuery& query, AlignedBytes& copy,
                                   bool* is_outside) const {
    constexpr size_t kRankMin = 6;  // with fewer results, the other three would include the last
    const size_t rank = rule_.rank;
    if (rank < kRankMin || pool_.answers() < rank || eighths_of_walks() == 0) return true;
    const uint8_t* block = nullptr;
    if (!nodes.block(pool_.node_at(rank - 1), &block)) return false;
    copy.resize(code_bytes_);
    std::memcpy(copy.data(), block, code_bytes_);
    const uint32_t near_below = pool_.distance_at(rank - 1) * 2 / 5;
    int near = 0, far = 0;
    for (size_t tenths = 8; near < 2 && far < 2; tenths -= 2) {
        if (!nodes.block(pool_.node_at(rank * tenths / 10), &block)) return false;
        uint32_t distance = 0;
        query.kernel(copy.data(), &block, 1, code_bytes_, &distance);
        ++(distance < near_below ? near : far);
    }
    *is_outside = near == 2;
    return true;
}

}  // namespace grape::index::graph
