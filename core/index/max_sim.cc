#include "core/index/max_sim.h"

#include <algorithm>
#include <cmath>

#include "core/vector/convert.h"

namespace grape::index {

using vector::Distance;

float similarity_of_score(float score, Distance distance) {
    if (vector::higher_is_better(distance)) return score;
    return distance == Distance::euclid ? -(score * score) : -score;
}

float score_of_similarity(float similarity, Distance distance) {
    if (vector::higher_is_better(distance)) return similarity;
    // Adding zero turns -0 into 0.
    return distance == Distance::euclid ? std::sqrt(-similarity + 0.0F) : -similarity + 0.0F;
}

MaxSim::MaxSim(const FlatShape& shape, StopToken stop)
    : shape_(shape),
      token_bytes_(shape.dim * vector::query_element_bytes(shape.datatype)),
      row_bytes_(vector::row_bytes(shape.datatype, shape.dim)),
      kernel_(vector::score_block(shape.datatype, shape.distance)),
      stop_(stop) {}

float MaxSim::similarity(base::Bytes tokens, base::Bytes stored) {
    scores_.resize(stored.size() / row_bytes_);
    const bool is_higher = vector::higher_is_better(shape_.distance);
    float sum = 0;
    for (size_t at = 0; at < tokens.size(); at += token_bytes_) {
        if (at != 0 && stop_.is_requested()) break;
        kernel_(&tokens[at], stored.data(), row_bytes_, scores_.size(), shape_.dim, scores_.data());
        const float best = is_higher ? std::ranges::max(scores_) : std::ranges::min(scores_);
        sum += similarity_of_score(best, shape_.distance);
    }
    return sum;
}

}  // namespace grape::index
