// The score of a row in queries with several examples, from its similarity to each of them
// (examples.h). Higher scores are better. The formulas are Qdrant's; docs/search.md explains them.
// Thread-safe: pure functions.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "core/vector/distance.h"

namespace grape::query {

// The other members tell how an index can find the best rows (example_search.h).
struct ExampleScore {
    std::function<float(std::span<const double> similarities)> of;
    // If not empty, the score is the sum of the similarities times these.
    std::vector<double> weights = {};
    // A row that is at most this similar to each of the first `leaders` examples has at most the
    // score ceiling(similarity).
    size_t leaders = 0;
    std::function<float(double similarity)> ceiling = {};
    // The highest score, if many rows can have it.
    std::optional<float> best = std::nullopt;

    float operator()(std::span<const double> similarities) const { return of(similarities); }
};

// The negative key of the similarity to the only example; see index::key_of_similarity().
ExampleScore nearest_score(vector::Distance distance);
// The first `positive` examples are positive, the others negative. A row's score depends on the
// example that it is most similar to, or on the sum of its similarities.
ExampleScore best_score(size_t positive);
ExampleScore sum_scores(size_t positive, size_t negative);
// The first example is the target; then come pairs of a positive and a negative example. A row
// gains a rank for each pair whose positive example it is more similar to, and loses one for each
// other pair. Rows with equal ranks are ordered by their similarity to the target.
ExampleScore discover_score(size_t pairs);
// Only pairs. A row that is more similar to the positive example of each pair has the score 0; all
// others have less.
ExampleScore context_score();
// The first example is the target, with the factor `a`. Then come examples that a user gave
// `scores`. Each pair of them with different scores moves the row towards the better example: by
// the difference of its similarities, times the difference of the scores to the power of `b`, times
// `c`.
ExampleScore feedback_score(std::vector<float> scores, float a, float b, float c);

}  // namespace grape::query
