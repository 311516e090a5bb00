#include "core/index/graph/search_limits.h"

#include "core/index/graph/graph_code.h"

namespace grape::index::graph {

SearchLimits::SearchLimits(StoppingRule rule, size_t code_bytes, CandidatePool& pool)
    : rule_(rule), code_bytes_(code_bytes), pool_(pool) {
    // The pool has room for near copies. Searches with a low `ef` prefer speed.
    const size_t per_ef = std::clamp<size_t>(rule.ef / 2, 5, 32);
    pool.reset(rule.is_fixed || rule.ef > SIZE_MAX / per_ef ? rule.ef : per_ef * rule.ef);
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

// An entry point is promising if it is clearly nearer than the average one, and not far beyond the
// results.
void SearchLimits::choose_starts(base::Bytes roots, const BlockShape& shape, const BeamQuery& query,
                                 BeamScratch& scratch) const {
    constexpr size_t kWalksMax = 16;
    std::vector<uint64_t>& starts = scratch.starts;
    starts.clear();
    const uint8_t* root = roots.data();
    uint32_t distance = 0, estimates[vector::codes::kNeighbourCount];
    query.kernel(query.code, &root, 1, code_bytes_, &distance);
    uint64_t sum = 0;
    for (; root != roots.data() + roots.size(); root += shape.stride()) {
        scratch.neighbours.estimate(root + code_bytes_, root + code_bytes_, distance, 0, estimates);
        const uint8_t* const links = root + shape.links_at();
        for (uint32_t i = 0, size = link_count(links, shape.degree); i < size; ++i) {
            starts.push_back(uint64_t{estimates[i]} << 32 | link_at(links, i));
            sum += estimates[i];
        }
    }
    const uint64_t last = pool_.distance_at(rule_.rank - 1), mean = sum / starts.size();
    const uint64_t limit = std::min(3 * last, (2 * mean + last) / 3);
    std::erase_if(starts, [limit](uint64_t start) { return start >> 32 >= limit; });
    std::ranges::sort(starts);
    starts.resize(std::min({starts.size(), rule_.ef / 2, kWalksMax}));
}

void SearchLimits::add_result(uint32_t distance, uint32_t node) {
    pool_.insert(distance, node, true);
    ++accepted_;
    size_t ef = rule_.ef;
    if (rule_.adapts_ef) {
        const double share =
            static_cast<double>(accepted_) / static_cast<double>(accepted_ + excluded_);
        ef = static_cast<size_t>(ef_under_filter(ef, rule_.rank, share));
        const auto passed = static_cast<size_t>(passing_rank(rule_.ef, rule_.rank, share));
        if (passed < ef && pool_.answers() >= passed)
            passing_distance_ = pool_.distance_at(passed - 1);
    }
    if (pool_.answers() >= std::min(ef, rule_.rank))
        distance_ = std::min(limit_for(ef), pool_.bound());
}

void SearchLimits::add_excluded() {
    ++excluded_;
    size_frontier();
}

uint32_t SearchLimits::limit_for(size_t ef) {
    const auto distance_of_rank = [this](size_t rank) {
        return pool_.answers() >= rank ? pool_.distance_at(rank - 1) : distance_;
    };
    const uint32_t last = distance_of_rank(std::min(ef, rule_.rank));
    if (last != margins_.last || ef != margins_.ef) set_margins(last, ef);
    const uint32_t limit = std::max(std::min(distance_of_rank(ef), margins_.slack),
                                    std::min(distance_of_rank(3 * ef), margins_.near));
    if (margins_.blurred > limit && pool_.answers() > ef) {
        ++blurred_;
        size_frontier();
    }
    return std::min(std::max(limit, margins_.blurred), distance_);
}

void SearchLimits::set_margins(uint32_t last, size_t ef) {
    constexpr double kNearPerEf = 0.003, kEfPerDeviation = 8, kDeviationsMax = 2.5;
    const auto whole = [](double distance) {
        return static_cast<uint32_t>(std::min<double>(distance, UINT32_MAX));
    };
    const auto bytes = static_cast<double>(code_bytes_);
    const double deviations =
        std::min(static_cast<double>(rule_.ef) / kEfPerDeviation, kDeviationsMax);
    margins_.last = last;
    margins_.ef = ef;
    margins_.blurred = whole(last + deviations * rounding_deviation(last, bytes));
    if (rule_.slack == 0) return;
    // The size of a code covers the rounding errors of small distances.
    margins_.slack = whole(last * (1.0 + rule_.slack) + bytes);
    margins_.near =
        whole(last * (1 + kNearPerEf * static_cast<double>(ef - std::min(ef, rule_.rank))));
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
