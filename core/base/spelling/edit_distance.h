// Measures how similar two words are, to recognise typing errors. Thread-safe: a pure function.
#pragma once

#include <algorithm>
#include <numeric>
#include <string_view>
#include <vector>

namespace grape::base::spelling {

// Damerau-Levenshtein distance: counts insertions, deletions, replacements and swaps of neighbours.
inline size_t edit_distance(std::string_view a, std::string_view b) {
    std::vector<std::vector<size_t>> costs(a.size() + 1, std::vector<size_t>(b.size() + 1));
    std::iota(costs[0].begin(), costs[0].end(), 0);
    for (size_t i = 1; i <= a.size(); ++i) {
        costs[i][0] = i;
        for (size_t j = 1; j <= b.size(); ++j) {
            const size_t replaced = costs[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
            costs[i][j] = std::min({costs[i - 1][j] + 1, costs[i][j - 1] + 1, replaced});
            if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) {
                costs[i][j] = std::min(costs[i][j], costs[i - 2][j - 2] + 1);
            }
        }
    }
    return costs[a.size()][b.size()];
}

}  // namespace grape::base::spelling
