#include "core/query/example_scores.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/base/math/functions.h"
#include "core/index/max_sim.h"
#include "core/query/nearest.h"

namespace grape::query {

namespace {

// Finite values stay finite.
float to_float(double x) {
    constexpr double kMax = std::numeric_limits<float>::max();
    return static_cast<float>(std::isinf(x) ? x : std::clamp(x, -kMax, kMax));
}

// From -1 to 1.
float sigmoid(double wide) {
    const float x = to_float(wide);
    return std::isinf(x) ? x : x / (1 + std::abs(x));
}
// From 0 to 1. Far below 0, Qdrant's form loses all digits.
float unit_sigmoid(double x) {
    if (std::isfinite(x) && x < -0x1p16) return static_cast<float>(0.5 / (1 - x));
    return 0.5F * (sigmoid(x) + 1);
}

double greatest(std::span<const double> values) {
    return values.empty() ? -kInfinity : *std::max_element(values.begin(), values.end());
}

double sum_of(std::span<const double> values) {
    double sum = 0;
    for (const double value : values) sum = index::round_similarity(sum + value);
    return sum;
}

}  // namespace

ExampleScore nearest_score(vector::Distance distance) {
    return {[distance](std::span<const double> similarities) {
        return -index::key_of_similarity(similarities.front(), distance);
    }};
}

ExampleScore best_score(size_t positive) {
    const auto of = [positive](std::span<const double> similarities) {
        const double best = greatest(similarities.first(positive));
        const double worst = greatest(similarities.subspan(positive));
        return best > worst ? unit_sigmoid(best) : -unit_sigmoid(worst);
    };
    return {.of = of, .leaders = positive, .ceiling = unit_sigmoid};
}

ExampleScore sum_scores(size_t positive, size_t negative) {
    const auto of = [positive](std::span<const double> similarities) {
        return to_float(sum_of(similarities.first(positive)) -
                        sum_of(similarities.subspan(positive)));
    };
    std::vector<double> weights(positive, 1);
    weights.resize(positive + negative, -1);
    return {of, std::move(weights)};
}

ExampleScore discover_score(size_t pairs) {
    const auto of = [](std::span<const double> similarities) {
        int rank = 0;
        for (size_t i = 1; i < similarities.size(); i += 2) {
            const double positive = similarities[i], negative = similarities[i + 1];
            rank += positive > negative ? 1 : positive == negative ? 0 : -1;
        }
        return static_cast<float>(rank) + unit_sigmoid(similarities.front());
    };
    const auto ceiling = [pairs](double similarity) {
        return static_cast<float>(pairs) + unit_sigmoid(similarity);
    };
    return {.of = of, .leaders = 1, .ceiling = ceiling};
}

ExampleScore context_score() {
    const auto of = [](std::span<const double> similarities) {
        float sum = 0;
        for (size_t i = 0; i < similarities.size(); i += 2) {
            const float lead = to_float(similarities[i] - similarities[i + 1]) -
                               std::numeric_limits<float>::epsilon();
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
    auto of = [factors = std::move(factors), a](std::span<const double> similarities) {
        double sum = double{a} * similarities.front();
        for (size_t i = 0; i < factors.size(); ++i) sum += factors[i] * similarities[i + 1];
        return to_float(sum);
    };
    return {std::move(of), std::move(weights)};
}

}  // namespace grape::query
