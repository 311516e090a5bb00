#include "core/query/example_scores.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/base/math/functions.h"
#include "core/query/nearest.h"

namespace grape::query {

namespace {

// From -1 to 1.
float sigmoid(float x) {
    return std::isinf(x) ? x : x / (1 + std::abs(x));
}
// From 0 to 1.
float unit_sigmoid(float x) {
    return 0.5F * (sigmoid(x) + 1);
}

float greatest(std::span<const float> values) {
    return values.empty() ? -kInfinity : *std::max_element(values.begin(), values.end());
}

float sum_of(std::span<const float> values) {
    float sum = 0;
    for (const float value : values) sum += value;
    return sum;
}

}  // namespace

ExampleScore nearest_score() {
    return {[](std::span<const float> similarities) { return similarities.front(); }};
}

ExampleScore best_score(size_t positive) {
    const auto of = [positive](std::span<const float> similarities) {
        const float best = greatest(similarities.first(positive));
        const float worst = greatest(similarities.subspan(positive));
        return best > worst ? unit_sigmoid(best) : -unit_sigmoid(worst);
    };
    return {.of = of, .leaders = positive, .ceiling = unit_sigmoid};
}

ExampleScore sum_scores(size_t positive, size_t negative) {
    const auto of = [positive](std::span<const float> similarities) {
        return sum_of(similarities.first(positive)) - sum_of(similarities.subspan(positive));
    };
    std::vector<double> weights(positive, 1);
    weights.resize(positive + negative, -1);
    return {of, std::move(weights)};
}

ExampleScore discover_score(size_t pairs) {
    const auto of = [](std::span<const float> similarities) {
        int rank = 0;
        for (size_t i = 1; i < similarities.size(); i += 2) {
            const float positive = similarities[i], negative = similarities[i + 1];
            rank += positive > negative ? 1 : positive == negative ? 0 : -1;
        }
        return static_cast<float>(rank) + unit_sigmoid(similarities.front());
    };
    const auto ceiling = [pairs](float similarity) {
        return static_cast<float>(pairs) + unit_sigmoid(similarity);
    };
    return {.of = of, .leaders = 1, .ceiling = ceiling};
}

ExampleScore context_score() {
    const auto of = [](std::span<const float> similarities) {
        float sum = 0;
        for (size_t i = 0; i < similarities.size(); i += 2) {
            const float lead =
                similarities[i] - similarities[i + 1] - std::numeric_limits<float>::epsilon();
            sum += sigmoid(std::min(lead, 0.0F));
        }
        return sum;
    };
    return {.of = of, .best = 0.0F};
}

// The sum over all pairs is linear in the similarities, so each example has one factor.
ExampleScore feedback_score(std::vector<float> scores, float a, float b, float c) {
    std::vector<double> factors(scores.size());
    for (size_t i = 0; i < scores.size(); ++i) {
        for (size_t j = 0; j < scores.size(); ++j) {
            const double confidence = double{scores[i]} - double{scores[j]};
            if (confidence <= 0) continue;
            const double factor = base::math::pow(confidence, double{b}) * double{c};
            factors[i] += factor;
            factors[j] -= factor;
        }
    }
    std::vector<double> weights{a};
    weights.insert(weights.end(), factors.begin(), factors.end());
    auto of = [factors = std::move(factors), a](std::span<const float> similarities) {
        double sum = double{a} * double{similarities.front()};
        for (size_t i = 0; i < factors.size(); ++i) sum += factors[i] * double{similarities[i + 1]};
        return static_cast<float>(sum);
    };
    return {std::move(of), std::move(weights)};
}

}  // namespace grape::query
