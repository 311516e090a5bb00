// contains_phrase(): finds a sequence of tokens in linear time (Knuth-Morris-Pratt).
// Thread-safe.
#pragma once

#include <cstddef>
#include <vector>

namespace grape::index::field {

// `phrase` must not be empty.
template <typename Tokens, typename Phrase>
bool contains_phrase(const Tokens& tokens, const Phrase& phrase) {
    // fallback[n - 2] tokens still match after a mismatch that follows n matching ones. The table
    // grows on demand, so that most texts need no allocation.
    std::vector<size_t> fallback;
    const auto shorter = [&](size_t count) { return count < 2 ? 0 : fallback[count - 2]; };
    const auto advance = [&](size_t count, const auto& token) {
        while (phrase[count] != token) {
            if (count == 0) return count;
            count = shorter(count);
        }
        return count + 1;
    };
    size_t matched = 0;
    for (size_t i = 0; i < tokens.size(); ++i) {
        matched = advance(matched, tokens[i]);
        if (matched == phrase.size()) return true;
        if (matched == fallback.size() + 2) {
            fallback.push_back(advance(shorter(matched - 1), phrase[matched - 1]));
        }
    }
    return false;
}

}  // namespace grape::index::field
