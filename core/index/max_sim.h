// MaxSim: how similar a multi-vector is to a query of several vectors, the *tokens*. For each token
// it takes the greatest similarity to one of the stored vectors, and adds these up. A similarity is
// the score of cosine and dot, the negative square of the Euclidean distance, or the negative
// Manhattan distance. It is a double, because a float cannot hold the square of every distance.
//
// Not thread-safe: belongs to one search.
#pragma once

#include <cmath>
#include <limits>

#include "core/index/flat_search.h"

namespace grape::index {

// Rounds to a float within the range of normal floats, so that similarities tie as in Qdrant.
inline double round_similarity(double similarity) {
    using Float = std::numeric_limits<float>;
    const double size = std::fabs(similarity);
    return size >= Float::min() && size <= Float::max() ? static_cast<float>(similarity)
                                                        : similarity;
}
// Converts the score that a search for the nearest points returns.
double similarity_of_score(float score, vector::Distance distance);
// Returns the key of that score for TopK.
float key_of_similarity(double similarity, vector::Distance distance);

class MaxSim {
  public:
    explicit MaxSim(const FlatShape& shape, StopToken stop = {});

    // Of one vector from vector::encode_query().
    size_t token_bytes() const { return token_bytes_; }
    // The result is undefined once `stop` has asked to stop.
    double similarity(base::Bytes tokens, base::Bytes stored);
    // The same as a key of TopK.
    float key(base::Bytes tokens, base::Bytes stored) {
        return key_of_similarity(similarity(tokens, stored), shape_.distance);
    }

  private:
    const FlatShape shape_;
    const size_t token_bytes_, row_bytes_;
    const vector::ScoreBlock kernel_;
    const StopToken stop_;
    std::vector<float> scores_;
};

}  // namespace grape::index
