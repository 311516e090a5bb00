#include "storage/archive/lifetime.h"

#include <algorithm>
#include <ranges>

namespace grape::storage::archive {

void Lifetime::advance(uint64_t ran_ms, uint64_t now_ms) {
    constexpr uint64_t kNoiseMs = 20;  // the two clocks are not read at the same time
    const uint64_t expected_ms = wall_ms + ran_ms;
    if (now_ms > expected_ms + kNoiseMs) add_pause(now_ms - expected_ms);
    if (expected_ms > now_ms + kNoiseMs) take_back(expected_ms - now_ms);
    run_ms += ran_ms;
    wall_ms = now_ms;
}

// Two steps in opposite directions belong together if the forward one is at least half as large.
void Lifetime::add_pause(uint64_t length_ms) {
    const uint64_t corrected_ms = length_ms >= behind_ms / 2 ? std::min(length_ms, behind_ms) : 0;
    behind_ms -= corrected_ms;
    if (length_ms == corrected_ms) return;
    // The step back may have hidden a pause, so what is left may be as old as that step.
    const Pause pause = {corrected_ms != 0 ? behind_run_ms : run_ms, length_ms - corrected_ms};
    pauses.insert(std::ranges::upper_bound(pauses, pause.run_ms, {}, &Pause::run_ms), pause);
    ++run_ms;  // what follows has a later one
    if (pauses.size() <= kPausesMax) return;
    // The joined pause has the earlier place, so nothing seems older than it is.
    const auto sum_at = [this](size_t i) { return pauses[i - 1].length_ms + pauses[i].length_ms; };
    const size_t later = std::ranges::min(std::views::iota(size_t{1}, pauses.size()), {}, sum_at);
    pauses[later - 1].length_ms = sum_at(later);
    pauses.erase(pauses.begin() + static_cast<std::ptrdiff_t>(later));
}

void Lifetime::take_back(uint64_t length_ms) {
    while (length_ms != 0 && !pauses.empty()) {
        const auto nearest = std::ranges::min_element(pauses, {}, [length_ms](const Pause& each) {
            return std::max(each.length_ms, length_ms) - std::min(each.length_ms, length_ms);
        });
        if (nearest->length_ms < length_ms / 2) break;
        const uint64_t taken_ms = std::min(length_ms, nearest->length_ms);
        length_ms -= taken_ms;
        nearest->length_ms -= taken_ms;
        if (nearest->length_ms == 0) pauses.erase(nearest);
    }
    if (behind_ms == 0) behind_run_ms = run_ms;
    behind_ms += length_ms;
    ++run_ms;
}

// The longest pause does not count, and the others count for at most half of `keep_ms`.
std::optional<uint64_t> Lifetime::cutoff(uint64_t keep_ms) const {
    uint64_t latest_ms = run_ms, sum_ms = 0, longest_ms = 0;
    for (size_t earlier = pauses.size();; --earlier) {
        const uint64_t needed_ms = keep_ms - std::min(keep_ms, sum_ms - longest_ms);
        if (needed_ms <= run_ms) {
            const uint64_t found_ms = std::min(latest_ms, run_ms - needed_ms);
            if (earlier == 0 || found_ms > pauses[earlier - 1].run_ms) return found_ms;
        }
        if (earlier == 0) return std::nullopt;
        const uint64_t length_ms = std::min(pauses[earlier - 1].length_ms, (keep_ms + 1) / 2);
        latest_ms = pauses[earlier - 1].run_ms;
        sum_ms += length_ms;
        longest_ms = std::max(longest_ms, length_ms);
    }
}

void Lifetime::forget_before(uint64_t cutoff_ms) {
    std::erase_if(pauses, [cutoff_ms](const Pause& each) { return each.run_ms < cutoff_ms; });
}

}  // namespace grape::storage::archive
