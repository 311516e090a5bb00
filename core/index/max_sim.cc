#include "core/index/max_sim.h"

#include <algorithm>
#include <cmath>

#include "core/vector/convert.h"

namespace grape::index {

using vector::Distance;

double similarity_of_score(float score, Distance distance) {
    if (vector::higher_is_better(distance)) return score;
    return distance == Distance::euclid ? round_similarity(-(double{score} * score)) : -score;
}

float key_of_similarity(double similarity, Distance distance) {
    constexpr double kWorst = std::numeric_limits<float>::max();
    // Adding zero turns -0 into 0.
    const double key =
        distance == Distance::euclid ? std::sqrt(-similarity + 0.0) : -similarity + 0.0;
    return static_cast<float>(std::isnan(key) ? kWorst : std::clamp(key, -kWorst, kWorst));
}

MaxSim::MaxSim(const FlatShape& shape, StopToken stop)
    : shape_(shape),
      token_bytes_(shape.dim * vector::query_element_bytes(shape.datatype)),
      row_bytes_(vector::row_bytes(shape.datatype, shape.dim)),
      kernel_(vector::score_block(shape.datatype, shape.distance)),
      stop_(stop) {}

double MaxSim::similarity(base::Bytes tokens, base::Bytes stored) {
    scores_.resize(stored.size() / row_bytes_);
    const bool is_higher = vector::higher_is_better(shape_.distance);
    const bool is_euclid = shape_.distance == Distance::euclid;
    float sum = 0;
    double squares = 0;
    for (size_t at = 0; at < tokens.size(); at += token_bytes_) {
        if (at != 0 && stop_.is_requested()) break;
        kernel_(&tokens[at], stored.data(), row_bytes_, scores_.size(), shape_.dim, scores_.data());
        const float best = is_higher ? std::ranges::max(scores_) : std::ranges::min(scores_);
        sum += is_higher ? best : is_euclid ? -(best * best) : -best;
        squares += double{best} * best;
    }
    // In this range, the sum of floats has lost nothing that matters.
    return !is_euclid || (squares > 0x1p-100 && squares < 0x1p126) ? sum : -squares;
}

}  // namespace grape::index
