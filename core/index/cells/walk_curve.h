// WalkCurve: how far the walks (walk.h) of one file must go for each recall, as its build measured.
// Not thread-safe: plain values.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string>

namespace grape::index::cells {

inline constexpr float kDefaultRecall = 0.99F, kDefaultRecallOfMulti = 0.98F;

struct WalkCurve {
    static constexpr std::array<float, 5> recalls = {0.9F, 0.95F, 0.98F, 0.99F, 0.995F};
    // The weighted entries with which walks find each share of the ten nearest vectors. For
    // multi-vectors, see token_search.h.
    std::array<float, recalls.size()> limits{};
    float unit = 1;  // of reaches in a weight
    // The mean number of entries that a walk with the default recall compares.
    float usual_entries = 0;

    double weighted(double entries, double reach) const {
        return entries * (1 + reach / unit) * (1 + reach / unit);
    }
    // Returns the place of the first measured recall that is high enough, or the end.
    static size_t step_of(float recall) {
        return static_cast<size_t>(std::ranges::lower_bound(recalls, recall) - recalls.begin());
    }
    std::string encode() const;
    static std::optional<WalkCurve> decode(std::string_view bytes);
};

// The measured recall of a walk that aims at `recall`, without the misses of the codes.
float measured_recall(float recall);
// A search for less than the lowest measured recall gives up effort in proportion to its misses.
double share_of_effort(float recall);
// How many standard deviations an estimate may be too far away and still get an exact score.
float deviations_for(float recall, uint64_t results);

}  // namespace grape::index::cells
