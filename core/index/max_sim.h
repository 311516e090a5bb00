// MaxSim: how similar a multi-vector is to a query of several vectors, the *tokens*. For each token
// it takes the greatest similarity to one of the stored vectors, and adds these up. A similarity is
// the score of cosine and dot, the negative square of the Euclidean distance, or the negative
// Manhattan distance.
//
// Not thread-safe: belongs to one search.
#pragma once

#include "core/index/flat_search.h"

namespace grape::index {

// Converts between the score that a search for the nearest points returns and similarity.
float similarity_of_score(float score, vector::Distance distance);
float score_of_similarity(float similarity, vector::Distance distance);

class MaxSim {
  public:
    explicit MaxSim(const FlatShape& shape, StopToken stop = {});

    // Of one vector from vector::encode_query().
    size_t token_bytes() const { return token_bytes_; }
    // The result is undefined once `stop` has asked to stop.
    float similarity(base::Bytes tokens, base::Bytes stored);
    // The same as a key of TopK.
    float key(base::Bytes tokens, base::Bytes stored) {
        return key_of_score(similarity(tokens, stored), vector::Distance::dot);
    }

  private:
    const FlatShape shape_;
    const size_t token_bytes_, row_bytes_;
    const vector::ScoreBlock kernel_;
    const StopToken stop_;
    std::vector<float> scores_;
};

}  // namespace grape::index
