#include "core/index/graph/search_limits.h"

#include "core/index/graph/graph_code.h"

namespace grape::index::graph {
namespace {

constexpr float kDeviationsMost = 4;

// Searches with a low `ef` prefer speed.
float doubt_of(const StoppingRule& rule) {
    constexpr float kDeviationsMin = 0.5F, kEfPerDeviation = 20;
    const auto spare = static_cast<float>(rule.ef - std::min(rule.ef, rule.rank));
    return std::min(kDeviationsMin + spare / kEfPerDeviation, kDeviationsMost);
}

}  // namespace

SearchLimits::SearchLimits(StoppingRule rule, size_t code_bytes, CandidatePool& pool)
    : rule_(rule), code_bytes_(code_bytes), pool_(pool), doubt_(doubt_of(rule) - margin) {
    // The pool has room for near copies. Searches with a low `ef` prefer speed.
    const size_t per_ef = std::clamp<size_t>(rule.ef / 2, 5, 32);
    pool.reset(rule.is_fixed || rule.ef > SIZE_MAX / per_ef ? rule.ef : per_ef * rule.ef);
}

// An entry point is promising if it is clearly nearer than the average one, and not far beyond the
// results.
void SearchLimits::keep_promising(std::vector<uint64_t>& starts) const {
    constexpr size_t kWalksMax = 16;
    if (starts.empty()) return;
    uint64_t sum = 0;
    for (const uint64_t start : starts) sum += start >> 32;
    const uint64_t last = pool_.distance_at(rule_.rank - 1), mean = sum / starts.size();
    const uint64_t limit = std::min(3 * last, (2 * mean + last) / 3);
    std::erase_if(starts, [&](uint64_t start) {
        return start >> 32 >= limit || static_cast<float>(start >> 32) < estimate_;
    });
    std::ranges::sort(starts);
    starts.resize(std::min({starts.size(), rule_.ef * 2 / 3, kWalksMax}));
}

// In a tight cluster, the errors of estimates exceed the differences between the candidates. So a
// search also visits all nodes that may be nearer than its last result.
void SearchLimits::add_result(uint32_t distance, uint32_t node, float deviation) {
    deviation_ = accepted_ == 0 ? deviation : (3 * deviation_ + deviation) / 4;
    pool_.insert(distance, node, true);
    ++accepted_;
    size_t ef = rule_.ef;
    if (rule_.adapts_ef) {
        const double share =
            static_cast<double>(accepted_) / static_cast<double>(accepted_ + excluded_);
        ef = static_cast<size_t>(ef_under_filter(ef, rule_.rank, share));
        const auto passed = static_cast<size_t>(passing_rank(rule_.ef, rule_.rank, share));
        if (passed < ef && pool_.answers() >= passed)
            passing_estimate_ = static_cast<float>(pool_.distance_at(passed - 1));
    }
    const size_t rank = std::min(ef, rule_.rank);
    if (pool_.answers() < rank) return;
    distance_ = rule_.is_fixed ? pool_.bound() : std::min(limit_for(ef), pool_.bound());
    if (distance_ == UINT32_MAX) return;
    constexpr size_t kResultsMin = 10;
    const uint32_t most = pool_.distance_at(std::max(rank / 2, std::min(rank, kResultsMin)) - 1);
    // Near copies share the error of their estimates, so a search would lose all of them at once.
    const bool are_copies = 8 * static_cast<float>(most - pool_.distance_at(0)) < deviation_;
    const float doubtful = std::max(
        static_cast<float>(pool_.distance_at(rank - 1)) + doubt_ * deviation_,
        are_copies ? static_cast<float>(most) + (kDeviationsMost - margin) * deviation_ : 0);
    estimate_ = std::max(static_cast<float>(distance_), doubtful) + 1;
    passing_estimate_ = std::max(passing_estimate_, doubtful);
}

uint32_t SearchLimits::limit_for(size_t ef) {
    const auto distance_of_rank = [this](size_t rank) {
        return pool_.answers() >= rank ? pool_.distance_at(rank - 1) : distance_;
    };
    const uint32_t last = distance_of_rank(std::min(ef, rule_.rank));
    if (last != margins_.last || ef != margins_.ef) set_margins(last, ef);
    const uint32_t limit = std::max(std::min(distance_of_rank(ef), margins_.slack),
                                    std::min(distance_of_rank(3 * ef), margins_.near));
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

}  // namespace grape::index::graph
