#include "core/index/graph/neighbour_search.h"

#include "core/index/graph/graph_code.h"

namespace grape::index::graph {

SearchLimits::SearchLimits(StoppingRule rule, size_t code_bytes, CandidatePool& pool)
    : rule_(rule), code_bytes_(code_bytes), pool_(pool) {
    constexpr size_t kPoolPerEf = 32;
    pool.reset(rule.is_fixed || rule.ef > SIZE_MAX / kPoolPerEf ? rule.ef : kPoolPerEf * rule.ef);
    size_frontier();
}

// In a tight cluster, the frontier may have dropped all links that lead out of it. And if rounding
// errors are a large part of the distances, any link may be the only one to a result. Searches with
// a low `ef` prefer speed then.
bool SearchLimits::needs_all_links() const {
    constexpr size_t kEfMin = 40, kResults = 10;
    return distance_ == UINT32_MAX || (rule_.ef >= kEfMin && pool_.answers() >= kResults &&
                                       pool_.distance_at(kResults - 1) < code_bytes_ / 2);
}

void SearchLimits::add_result(uint32_t distance, uint32_t node) {
    pool_.insert(distance, node, true);
    ++accepted_;
    size_t ef = rule_.ef;
    if (rule_.adapts_ef) {
        const double share =
            static_cast<double>(accepted_) / static_cast<double>(accepted_ + excluded_);
        ef = static_cast<size_t>(ef_under_filter(ef, rule_.rank, share));
    }
    if (pool_.answers() >= std::min(ef, rule_.rank))
        distance_ = std::min(limit_for(ef), pool_.bound());
}

void SearchLimits::add_excluded() {
    ++excluded_;
    size_frontier();
}

uint32_t SearchLimits::limit_for(size_t ef) {
    constexpr double kNearPerEf = 0.003, kEfPerDeviation = 8, kDeviationsMax = 2.5;
    const auto distance_of_rank = [this](size_t rank) -> double {
        return pool_.answers() >= rank ? pool_.distance_at(rank - 1) : distance_;
    };
    const size_t rank = std::min(ef, rule_.rank);
    const double last = distance_of_rank(rank), bytes = static_cast<double>(code_bytes_);
    double limit = distance_of_rank(ef);
    if (rule_.slack != 0) {
        const double near = last * (1 + kNearPerEf * static_cast<double>(ef - rank));
        // The size of a code covers the rounding errors of small distances.
        limit = std::max(std::min(limit, last * (1.0 + rule_.slack) + bytes),
                         std::min(distance_of_rank(3 * ef), near));
    }
    const double deviations =
        std::min(static_cast<double>(rule_.ef) / kEfPerDeviation, kDeviationsMax);
    const double blurred = last + deviations * rounding_deviation(last, bytes);
    if (blurred > limit && pool_.answers() > ef) {
        ++blurred_;
        size_frontier();
    }
    return static_cast<uint32_t>(std::min<double>(std::max(limit, blurred), distance_));
}

// A short frontier is faster, most of all with up to 16 or 32 entries, and the nodes that it drops
// are usually met again. It grows with the number of nodes that the search has to pass.
void SearchLimits::size_frontier() {
    const size_t spare = rule_.ef - std::min(rule_.ef, rule_.rank);
    const size_t counted =
        spare <= 38 ? std::min<size_t>(spare, 8) : std::max(std::min<size_t>(spare, 56), spare / 4);
    frontier_more_ =
        std::min<size_t>((rule_.ef - spare + counted + excluded_ + blurred_) / 3, 1024);
}

}  // namespace grape::index::graph
