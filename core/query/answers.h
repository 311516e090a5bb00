// Ranks the answers to a question by their meaning and their words (docs/design/0031). A database
// and a cluster both call this. Thread-safe: a pure function.
#pragma once

#include "core/query/fusion.h"

namespace grape::query {

// The number of results of each search that the statistics use, and of points that get a bonus for
// their words. It is fixed, so that scores do not depend on the limit.
inline constexpr uint64_t kAnswerSample = 100;

struct AnswerSearches {
    const Ranking& nearest;   // kAnswerSample or more, unless there are fewer points
    const Ranking& by_words;  // at most kAnswerSample
    const Ranking& rescored;  // the points of `by_words` that have a vector, as in `nearest`
};

// Returns all points of the searches, best first. A score is the similarity of the vectors, plus a
// bonus that is proportional to `weight`. A distance d counts as the similarity 1 - d * d / 2.
std::vector<Hit> rank_answers(const AnswerSearches& searches, float weight,
                              const index::RowOrder& order);

}  // namespace grape::query
