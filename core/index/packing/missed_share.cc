#include "core/index/packing/missed_share.h"

#include <algorithm>
#include <cmath>

namespace grape::index::packing {
namespace {

// The share of a normal distribution beyond `z` deviations, within 0.0003 (Abramowitz and Stegun,
// 26.2.18). It has no calls of the system's library, whose results differ between systems.
double share_beyond(double z) {
    if (z < 0) return 1 - share_beyond(-z);
    const double part = 1 + z * (0.196854 + z * (0.115194 + z * (0.000344 + z * 0.019527)));
    return 0.5 / (part * part * part * part);
}

}  // namespace

// Candidates were chosen for their low estimates, which hides a part of the error. That matters
// least for the best ones, so only these are used.
double missed_share(std::span<ScoredCandidate> candidates, size_t results, double estimate_max) {
    constexpr size_t kErrorsMin = 16, kResultsMin = 10;
    const auto best = candidates.first(std::min(candidates.size(), std::max(results, kErrorsMin)));
    if (best.size() < 2 || results == 0) return 0;
    std::ranges::partial_sort(
        candidates, candidates.begin() + std::ssize(best), {},
        [](const auto& each) { return std::pair(each.exact, each.estimate); });
    const auto count = static_cast<double>(best.size());
    double mean = 0, squares = 0;
    for (const ScoredCandidate& each : best) mean += (each.estimate - each.exact) / count;
    for (const ScoredCandidate& each : best) {
        const double error = each.estimate - each.exact - mean;
        squares += error * error;
    }
    // Few errors often understate the deviation. With this factor, simulated searches of images by
    // texts missed about 2 % of 10 and of 100 results.
    const double deviation = (0.8 + 3.2 / count) * std::sqrt(squares / (count - 1));
    if (!(deviation > 0)) return 0;
    // One result is too small a sample to estimate the misses, so the average covers at least ten.
    results = std::min(std::max(results, kResultsMin), best.size());
    double sum = 0;
    for (const ScoredCandidate& each : best.first(results))
        sum += share_beyond((estimate_max - each.exact - mean) / deviation);
    return sum / static_cast<double>(results);
}

}  // namespace grape::index::packing
