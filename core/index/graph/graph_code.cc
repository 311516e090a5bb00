#include "core/index/graph/graph_code.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>

#include "core/base/check.h"
#include "core/vector/codes/code_encode.h"
#include "core/vector/codes/wide_codes.h"
#include "core/vector/convert.h"

namespace grape::index::graph {
namespace {

using vector::Datatype;
using vector::Distance;
using vector::codes::CodeMeasure;

constexpr float kSmallest = std::numeric_limits<float>::min();
constexpr float kLargest = std::numeric_limits<float>::max();
constexpr float kMiddle = vector::codes::kCodeMiddle;
// The share of values that fit into a code without clipping. On four data sets, 0.999 to 0.9999
// worked best. With a larger share, the extreme values of a few dimensions make the step too coarse
// for all.
constexpr double kHeldShare = 0.9995;
constexpr size_t kSampleValuesMax = 4u << 20;

double sum_of_squares(std::span<const float> values) {
    double sum = 0;
    for (const float value : values) sum += double{value} * value;
    return sum;
}

float to_float(double value) {
    return static_cast<float>(std::clamp(value, double{-kLargest}, double{kLargest}));
}

// Distributes `lacking`, the squared length that a vector lacks to norm_max, over the extra
// dimensions of the dot product. The shares are whole steps: equal shares would all be rounded in
// the same direction, and their errors would add up instead of cancelling out. The first shares are
// one step larger than the others, and the last one also takes the remainder, which adds less than
// one step.
void split(double lacking, double step, std::span<float> shares) {
    const auto count = static_cast<double>(shares.size());
    const double squares = lacking / (step * step);  // in squared steps
    const double steps = std::floor(std::sqrt(squares / count));
    const double rest = std::max(0.0, squares - count * steps * steps);
    const double one_more = 2 * steps + 1;  // (steps + 1)^2 - steps^2
    const double longer = std::min(std::floor(rest / one_more), count - 1);
    const auto first = shares.begin() + static_cast<std::ptrdiff_t>(longer);
    std::fill(shares.begin(), first, to_float((steps + 1) * step));
    std::fill(first, shares.end(), to_float(steps * step));
    shares.back() = to_float(std::sqrt(steps * steps + rest - longer * one_more) * step);
}

// Returns the value that the given share of `values` does not exceed.
float quantile(std::vector<float>& values, double share) {
    const auto rank = static_cast<size_t>(share * static_cast<double>(values.size() - 1));
    const auto at = values.begin() + static_cast<std::ptrdiff_t>(rank);
    std::nth_element(values.begin(), at, values.end());
    return *at;
}

}  // namespace

CodeMeasure GraphShape::measure() const {
    return has_floats && distance == Distance::dot ? CodeMeasure::float_dot : node_measure();
}

CodeMeasure GraphShape::node_measure() const {
    if (has_bits()) return CodeMeasure::bits;
    if (distance == Distance::manhattan) {
        return has_floats ? CodeMeasure::float_manhattan : CodeMeasure::differences;
    }
    return has_floats ? CodeMeasure::float_euclid : CodeMeasure::squares;
}

CodeMeasure GraphShape::link_measure() const {
    if (distance != Distance::dot) return node_measure();
    return has_floats ? CodeMeasure::float_inverted : CodeMeasure::inverted_squares;
}

float stored_norm(const GraphShape& shape, const uint8_t* stored, std::vector<float>& scratch) {
    scratch.resize(shape.dim);
    vector::decode(stored, shape.datatype, scratch);
    return to_float(std::sqrt(sum_of_squares(scratch)));
}

CodeScale::CodeScale(const GraphShape& shape, Parameters parameters)
    : shape_(shape), parameters_(std::move(parameters)) {
    per_step_ = std::clamp(1 / parameters_.step, kSmallest, kLargest);
    if (!parameters_.centres.empty())
        mean_squares_ = sum_of_squares(std::span(parameters_.centres).first(shape.dim));
    if (shape.distance != Distance::manhattan && !shape.has_exact_codes()) {
        rotation_ = std::make_shared<const vector::codes::Rotation>(shape.dim);
    }
}

void CodeScale::rotate(std::span<float> values) const {
    if (rotation_ == nullptr) return;
    constexpr float kMost = 1e30F;  // sums of larger values may overflow
    size_t position = 0;
    // This check is much faster than the loop, and nearly all vectors pass it.
    if (shape_.distance != Distance::cosine &&
        vector::check(values, Datatype::f16, Distance::dot, &position) != vector::Check::ok) {
        for (float& value : values) value = std::clamp(value, -kMost, kMost);
    }
    rotation_->apply(values);
}

// Decodes a vector to the values that are quantised, without the extra dimensions of the dot
// product.
void CodeScale::prepare(const uint8_t* stored, std::span<float> out) const {
    vector::decode(stored, shape_.datatype, out);
    if (vector::is_byte(shape_.datatype) && shape_.distance == Distance::cosine) {
        const double norm = std::sqrt(sum_of_squares(out));
        for (float& value : out) value = norm > 0 ? static_cast<float>(value / norm) : 0;
    }
    rotate(out);
}

CodeScale CodeScale::train(const GraphShape& shape, base::Bytes sample, float norm_max,
                           float width) {
    if (shape.has_exact_codes() && !vector::higher_is_better(shape.distance))
        return {shape, {1, 0, 0, std::vector<float>(shape.dim)}};
    const CodeScale plain(shape, {});
    const size_t dim = shape.dim;
    const size_t count = std::min(sample.size() / shape.row_bytes(), kSampleValuesMax / dim + 1);
    std::vector<float> values(count * dim);
    double norm_sum = 0;
    for (size_t i = 0; i < count; ++i) {
        const std::span<float> row(values.data() + i * dim, dim);
        plain.prepare(sample.data() + i * shape.row_bytes(), row);
        norm_sum += std::sqrt(sum_of_squares(row));
    }
    Parameters out;
    out.centres.resize(shape.code_dims());
    for (size_t d = 0; d < dim; ++d) {
        double sum = 0;
        for (size_t i = 0; i < count; ++i) sum += values[i * dim + d];
        out.centres[d] = to_float(sum / static_cast<double>(count));
        for (size_t i = 0; i < count; ++i) {
            float& value = values[i * dim + d];
            value = std::min(std::fabs(value - out.centres[d]), kLargest);
        }
    }
    if (shape.distance == Distance::dot) {
        out.norm_max = norm_max;
        // Results are long vectors. Against their rounding errors, a short query says little.
        out.query_norm = to_float((norm_sum / static_cast<double>(count) + norm_max) / 2);
    }
    if (shape.has_floats) return {shape, std::move(out)};
    float held = to_float(double{quantile(values, kHeldShare)} * width);
    if (shape.distance == Distance::dot) {
        // The values of the extra dimensions (see split()) lie between 0 and about norm_max /
        // sqrt(shares). All of them must fit into a code without clipping. Those near 0 belong to
        // the longest vectors, which have the best scores.
        const auto shares = static_cast<double>(shape.code_dims() - dim);
        held = std::max(held, to_float(norm_max / std::sqrt(shares) / 2));
        std::fill(out.centres.begin() + static_cast<std::ptrdiff_t>(dim), out.centres.end(), held);
    }
    out.step = std::clamp(held / kMiddle, kSmallest, kLargest);
    return CodeScale(shape, std::move(out));
}

bool CodeScale::is_valid(const GraphShape& shape, const Parameters& parameters) {
    const auto fine = [](float value) { return std::isfinite(value); };
    return parameters.centres.size() == shape.code_dims() && fine(parameters.step) &&
           parameters.step >= kSmallest && fine(parameters.norm_max) && parameters.norm_max >= 0 &&
           fine(parameters.query_norm) && parameters.query_norm >= 0 &&
           std::all_of(parameters.centres.begin(), parameters.centres.end(), fine);
}

void CodeScale::copy_bits(const void* vector, uint8_t* code) const {
    std::memcpy(code, vector, shape_.dim);
    std::memset(code + shape_.dim, 0, shape_.code_bytes() - shape_.dim);
}

void CodeScale::put_code(std::span<const float> values, uint8_t* code) const {
    const size_t used = shape_.has_floats ? values.size_bytes() : values.size();
    if (shape_.has_floats) {
        std::memcpy(code, values.data(), used);
    } else {
        vector::codes::encode_code(values, parameters_.centres.data(), per_step_, code);
    }
    std::memset(code + used, 0, shape_.code_bytes() - used);
}

bool CodeScale::prepare_stored(const uint8_t* stored, std::vector<float>& scratch) const {
    scratch.resize(shape_.code_dims());
    const std::span<float> values(scratch.data(), shape_.dim);
    prepare(stored, values);
    if (shape_.distance != Distance::dot || shape_.has_floats) return true;
    const double longest = parameters_.norm_max;
    const double lacking = longest * longest - sum_of_squares(values);
    split(std::max(0.0, lacking), parameters_.step, std::span(scratch).subspan(shape_.dim));
    constexpr double kRounding = 1e-6;  // relative to norm_max, which is a float
    return lacking >= -kRounding * longest * longest;
}

bool CodeScale::encode(const uint8_t* stored, uint8_t* code, std::vector<float>& scratch) const {
    if (shape_.has_bits()) {
        copy_bits(stored, code);
        return true;
    }
    const bool fits = prepare_stored(stored, scratch);
    put_code(scratch, code);
    return fits;
}

double CodeScale::link_weight(const uint8_t* code) const {
    double squares = 0;
    for (uint32_t d = 0; d < shape_.dim; ++d) {
        float own = 0;
        if (shape_.has_floats) std::memcpy(&own, code + sizeof(own) * d, sizeof(own));
        const double value =
            shape_.has_floats
                ? own
                : code[d] - double{kMiddle} + double{parameters_.centres[d]} / parameters_.step;
        squares += value * value;
    }
    return 1 / std::max(squares, shape_.has_floats ? double{kSmallest} : 1.0);
}

CodeScale::QueryFacts CodeScale::encode_query(const void* query, uint8_t* code,
                                              std::vector<float>& scratch) const {
    if (shape_.has_bits()) {
        copy_bits(query, code);
        return {};
    }
    scratch.resize(shape_.code_dims());
    prepare_query(query, {scratch.data(), shape_.dim});
    return finish_query(scratch, code);
}

void CodeScale::prepare_query(const void* query, std::span<float> out) const {
    if (vector::is_byte(shape_.datatype)) return prepare(static_cast<const uint8_t*>(query), out);
    std::memcpy(out.data(), query, out.size_bytes());
    rotate(out);
}

bool CodeScale::is_near_mean(const void* query, float key, double deviations) const {
    GRAPE_DCHECK(vector::higher_is_better(shape_.distance));
    const bool is_cosine = shape_.distance == Distance::cosine;
    // The mean length of the vectors, from train(). For a graph of version 0.3, it is too low.
    const double length =
        is_cosine ? 1 : std::max(0.0, 2.0 * parameters_.query_norm - parameters_.norm_max);
    const double variance = std::max(0.0, length * length - mean_squares_) / shape_.dim;
    // No query of length 1 has such a score near the mean. This spares most searches the rest.
    if (is_cosine && -key >= std::sqrt(mean_squares_) + deviations * std::sqrt(variance))
        return false;
    std::vector<float> values(shape_.dim);
    prepare_query(query, values);
    double product = 0, own = 0;
    for (uint32_t d = 0; d < shape_.dim; ++d) {
        const double value = values[d];
        product += value * parameters_.centres[d];
        own += value * value;
    }
    // Vectors of similar lengths hardly vary along their mean.
    if (mean_squares_ > 0) own = std::max(0.0, own - product * product / mean_squares_);
    return std::fabs(key + product) < deviations * std::sqrt(own * variance);
}

// `rotated` has room for the extra dimensions.
CodeScale::QueryFacts CodeScale::finish_query(std::vector<float>& rotated, uint8_t* code) const {
    const std::span<float> values(rotated.data(), shape_.dim);
    const double step = parameters_.step;
    QueryFacts facts{1 / step, 0};
    if (shape_.distance == Distance::dot && !shape_.has_floats) {
        const double norm = std::sqrt(sum_of_squares(values));
        const double scale = norm > 0 ? parameters_.query_norm / norm : 0;
        for (float& value : values) value = to_float(value * scale);
        std::fill(rotated.begin() + shape_.dim, rotated.end(), 0.0F);
        const double longest = parameters_.norm_max, own = parameters_.query_norm;
        facts = {2 * scale / (step * step), (longest * longest + own * own) / (step * step)};
    } else if (shape_.distance == Distance::cosine) {
        facts = {2 / (step * step), 2 / (step * step)};
    }
    put_code(rotated, code);
    return facts;
}

// Codes and exact scores differ only in how their sums are rounded.
double CodeScale::float_reach(float key) const {
    constexpr double kRounding = 2e-6;
    const double most = key + std::fabs(key) * kRounding;
    if (shape_.distance == Distance::dot)
        return vector::codes::distance_of_product(to_float(-most));
    if (shape_.distance != Distance::cosine)
        return vector::codes::distance_of_float(to_float(most));
    // The length of an f16 vector differs from 1 by up to 2^-11.
    const double lengths =
        shape_.datatype == Datatype::f16 || vector::is_packed(shape_.datatype) ? 1e-3 : kRounding;
    return vector::codes::distance_of_float(
        to_float(std::sqrt(std::max(0.0, 2 + 2 * most) + lengths)));
}

// Rounding moves each of the two codes by up to half a step, uniformly, so a difference has an
// error of variance 1/6. A sum of squares D therefore grows by 1/6 per dimension on average, with
// an error of variance 4 D / 6. Vectors more than three standard deviations beyond that need no
// exact score.
double CodeScale::reach(float key, const QueryFacts& facts) const {
    if (shape_.has_bits()) return key;
    if (shape_.has_floats) return float_reach(key);
    const double dims = shape_.code_dims();
    if (shape_.distance == Distance::manhattan) return key * facts.key_factor + dims / 6 + blur(0);
    // Exact scores are rounded too. That matters if all vectors are nearly parallel.
    constexpr double kScoreRounding = 3e-7;
    double distance = (key + std::fabs(key) * kScoreRounding) * facts.key_factor;
    if (shape_.distance == Distance::euclid) distance *= distance;
    distance = std::max(0.0, distance + facts.key_shift);
    return distance + dims / 6 + blur(distance);
}

double CodeScale::blur(double distance) const {
    constexpr double kDeviations = 3;
    if (shape_.has_exact_codes()) return 0;
    const double squares = shape_.distance == Distance::manhattan ? 0 : distance;
    return kDeviations * rounding_deviation(squares, shape_.code_dims());
}

}  // namespace grape::index::graph
