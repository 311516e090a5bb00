#include "core/index/graph/neighbour_codes.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <vector>

#include "core/index/graph/projection.h"
#include "core/vector/codes/packing.h"
#include "core/vector/convert.h"

namespace grape::index::graph {
namespace {

// Below this, searches with one bit for each dimension are slower than without codes of neighbours.
constexpr uint32_t kOneBitMin = 192;
// Above this, two bits for each dimension make blocks too large, unless codes are projected.
constexpr uint32_t kTwoBitsMax = 256;
// Longer vectors than this are projected to more dimensions.
constexpr uint32_t kShortProjectionMax = 1024;
// Training a projection of longer vectors would take too long.
constexpr uint32_t kDimsMax = 4096;
// Small codes are quick to compare, and estimates with few dimensions are not good enough.
constexpr uint32_t kDimsMin = 32;
constexpr int kOrigin = vector::codes::kCodeOrigin;

// `a` is stored in units of half the dimensions, so that it fits into an f16, whose range ends at
// 65,504.
float a_unit(uint32_t dims) {
    return static_cast<float>(dims) / 2;
}

// Values that are denormal as f16 become 0, because CPUs may treat them as 0.
uint16_t to_half(float value) {
    constexpr float kSmallest = 0x1p-14F, kLargest = 65504;
    if (std::fabs(value) < kSmallest) return 0;
    return vector::f32_to_f16(std::clamp(value, -kLargest, kLargest));
}

// Moves the lowest bit of each of 8 bytes into one byte.
uint8_t gather_bits(uint64_t bytes) {
    return static_cast<uint8_t>((bytes & 0x0101010101010101u) * 0x0102040810204080u >> 56);
}

template <uint32_t bits>
void put_bits(const uint8_t* fields, size_t groups, uint8_t* out) {
    for (size_t group = 0; group < groups; ++group) {
        const auto eight = base::load_le<uint64_t>(fields + 8 * group);
        for (uint32_t bit = 0; bit < bits; ++bit, out += vector::codes::kNeighbourCount) {
            *out = gather_bits(eight >> bit);
        }
    }
}

// Completes the header of a query whose rounded values have this sum.
void put_facts(uint32_t dims, uint32_t bits, vector::codes::NeighbourQuery facts, int32_t sum,
               uint8_t* query) {
    facts.groups = vector::codes::neighbour_groups(dims);
    const auto levels = static_cast<float>((1 << bits) - 1);
    const auto offsets = static_cast<float>(2 * vector::codes::kNeighbourOffset * facts.groups);
    facts.shift = facts.per_product * levels * (static_cast<float>(sum) / 2 + offsets);
    std::memcpy(query, &facts, sizeof(facts));
}

// The difference between two rounded values of a query.
float step_of(const AlignedBytes& query) {
    vector::codes::NeighbourQuery facts;
    std::memcpy(&facts, query.data(), sizeof(facts));
    return facts.per_product;
}

// The bit of each neighbour. With a table instead of shifts, the compiler uses vectors.
constexpr auto kBits = [] {
    std::array<uint32_t, vector::codes::kNeighbourCount> out{};
    for (size_t i = 0; i < out.size(); ++i) out[i] = 1u << i;
    return out;
}();

}  // namespace

std::vector<NeighbourFormat> neighbour_formats(const GraphShape& shape, uint32_t degree) {
    if (degree != vector::codes::kNeighbourCount ||
        shape.measure() != vector::codes::CodeMeasure::squares || shape.dim < kDimsMin ||
        shape.dim > kDimsMax) {
        return {};
    }
    if (shape.dim < kOneBitMin) return {{2, 0}};
    if (shape.dim <= kTwoBitsMax) return {{1, 0}, {2, 0}};
    const uint32_t projected = shape.dim <= kShortProjectionMax ? 256 : Projection::dims_max;
    return {{1, projected}, {2, projected}, {1, 0}};
}

NeighbourEncoder::NeighbourEncoder(const GraphShape& shape, const CodeScale& scale,
                                   NeighbourFormat format)
    : dims_(format.dims(shape)),
      bits_(format.bits),
      end_(shape.dim),
      choose_fields_(vector::codes::neighbour_fields(bits_)),
      code_bytes_(shape.code_bytes()),
      node_(vector::codes::line_up(dims_), vector::codes::kCodeOrigin),
      code_(vector::codes::line_up(dims_), vector::codes::kCodeOrigin),
      fields_(vector::codes::line_up(dims_)) {
    if (shape.code_dims() == shape.dim) return;
    const std::vector<float> zeros(shape.dim);
    std::vector<float> scratch;
    std::vector<uint8_t> code(shape.code_bytes());
    scale.encode_query(zeros.data(), code.data(), scratch);
    query_end_.assign(code.begin() + shape.dim, code.begin() + shape.code_dims());
}

// Writes the fields of one neighbour. `apart` is the difference between two levels.
vector::codes::FieldProducts NeighbourEncoder::put_fields(int apart, uint8_t* out) {
    const vector::codes::FieldProducts products =
        choose_fields_(node_.data(), code_.data(), node_.size(), apart, fields_.data());
    (bits_ == 1 ? put_bits<1> : put_bits<2>)(fields_.data(), vector::codes::neighbour_groups(dims_),
                                             out);
    return products;
}

// Let r = x - c be the difference between the codes of the neighbour and the node. Its levels l
// point in a similar direction, so r is about s l, with s = (r * r) / (l * r). Then
//   |q - x|^2 = |q - c|^2 + |x - c|^2 - 2 (q - c) * r
//             = |q - c|^2 + (|x - c|^2 + 2 s (l * c)) - 2 s (l * q).
// If codes are projected, all products with l are those of projected codes. The part of r that the
// projection loses makes s greater: for queries near x, the lost part of q - c is similar.
// With the dot product, codes have additional dimensions. They are equal for all queries, so their
// part of (q - c) * r is known.
void NeighbourEncoder::encode(const NodeCodes& node, std::span<const NodeCodes> neighbours,
                              uint8_t* out) {
    std::memset(out, 0, bytes());
    uint8_t* const numbers = out + bytes() - vector::codes::kNeighbourNumbersBytes;
    const vector::codes::CodeDistances kernel =
        vector::codes::code_distances(vector::codes::CodeMeasure::squares);
    const uint8_t* codes[vector::codes::kNeighbourCount];
    uint32_t distances[vector::codes::kNeighbourCount],
        projected[vector::codes::kNeighbourCount] = {};
    const bool is_projected = dims_ < end_;
    if (is_projected) {
        for (size_t k = 0; k < neighbours.size(); ++k) codes[k] = neighbours[k].projected;
        kernel(node.projected, codes, neighbours.size(), dims_, projected);
    }
    for (size_t k = 0; k < neighbours.size(); ++k) codes[k] = neighbours[k].code;
    kernel(node.code, codes, neighbours.size(), code_bytes_, distances);
    std::copy_n(node.projected, dims_, node_.begin());
    for (size_t k = 0; k < neighbours.size(); ++k) {
        std::copy_n(neighbours[k].projected, dims_, code_.begin());
        int32_t at_end = 0, end_squares = 0;
        for (size_t e = 0; e < query_end_.size(); ++e) {
            const int difference = codes[k][end_ + e] - node.code[end_ + e];
            at_end += (query_end_[e] - node.code[end_ + e]) * difference;
            end_squares += difference * difference;
        }
        const auto distance = static_cast<float>(distances[k]);
        const float squares = distance - static_cast<float>(end_squares);
        const float variance =
            (is_projected ? static_cast<float>(projected[k]) : squares) / static_cast<float>(dims_);
        const auto apart = static_cast<int>(
            std::ceil(vector::codes::kNeighbourLevelDistance * std::sqrt(variance)));
        const vector::codes::FieldProducts products =
            put_fields(apart, out + vector::codes::neighbour_byte(k));
        const float scale = products.with_difference > 0
                                ? 2 * squares / static_cast<float>(products.with_difference)
                                : 0;
        const float a = distance + scale * static_cast<float>(products.with_node) -
                        2 * static_cast<float>(at_end);
        const uint16_t half_a = to_half(a / a_unit(dims_)), half_b = to_half(-2 * scale);
        base::store_le(numbers + 4 * k, half_a);
        base::store_le(numbers + 4 * k + 2, half_b);
    }
}

size_t neighbour_query_bytes(uint32_t dims) {
    return vector::codes::kCodeLineBytes + size_t{32} * vector::codes::neighbour_groups(dims);
}

void encode_neighbour_query(uint32_t dims, uint32_t bits, const uint8_t* code, uint8_t* query) {
    uint8_t least = kOrigin, most = kOrigin;
    for (uint32_t d = 0; d < dims; ++d) {
        least = std::min(least, code[d]);
        most = std::max(most, code[d]);
    }
    const auto largest = static_cast<float>(std::max({kOrigin - least, most - kOrigin, 1}));
    constexpr float kMost = vector::codes::kNeighbourValueMax;
    const int32_t sum = vector::codes::search_kernels().make_tables(
        code, dims, kMost / largest, query + vector::codes::kCodeLineBytes);
    put_facts(dims, bits, {.a_unit = a_unit(dims), .per_product = largest / kMost}, sum, query);
}

void NeighbourEstimator::prepare(const GraphShape& shape, NeighbourFormat format,
                                 const Projection* projection, const uint8_t* code) {
    kernel_ = vector::codes::neighbour_distances(format.bits);
    code_ = code;
    dims_ = format.dims(shape);
    bits_ = format.bits;
    near_ = 0;
    has_rest_ = false;
    query_.resize(neighbour_query_bytes(shape.dim));
    if (format.projected_dims != 0) {
        // The projection itself rounds the query, so a second pass would not help.
        uint8_t projected[Projection::dims_max];
        projection->apply(code, projected, query_);
        return encode_neighbour_query(dims_, bits_, projected, query_.data());
    }
    encode_neighbour_query(dims_, bits_, code, query_.data());
    // At this distance, the rounding of the query causes a little more error than the fields.
    const float squares_per_dim = bits_ == 2 ? 0.4F : 0.1F;
    const float step = step_of(query_);
    near_ = static_cast<uint32_t>(squares_per_dim * step * step * static_cast<float>(dims_));
}

// Makes a query from the differences between the values and their rounded ones.
void NeighbourEstimator::prepare_rest() {
    constexpr int kMost = vector::codes::kNeighbourValueMax;
    // Exactly the factor of the first tables, so that values round in the same direction.
    const float step = step_of(query_), per_step = kMost / std::round(step * kMost);
    const size_t dims = dims_, tables_end = neighbour_query_bytes(dims_);
    rest_.resize(tables_end + dims);
    const uint8_t* const code = code_;
    uint8_t* const rest = rest_.data() + tables_end;
    for (size_t d = 0; d < dims; ++d) {
        const float place = static_cast<float>(code[d] - kOrigin) * per_step + (kMost + 0.5F);
        const float fraction = place - static_cast<float>(static_cast<int>(place));
        rest[d] =
            static_cast<uint8_t>(static_cast<int>(fraction * 2 * kMost + 0.5F) + kOrigin - kMost);
    }
    const int32_t sum = vector::codes::search_kernels().make_tables(
        rest, dims, 1, rest_.data() + vector::codes::kCodeLineBytes);
    put_facts(dims_, bits_, {.per_product = step / (2 * kMost)}, sum, rest_.data());
    has_rest_ = true;
}

uint32_t NeighbourEstimator::estimate_near(const uint8_t* codes, const uint8_t* ahead,
                                           uint32_t distance, uint32_t bound, uint32_t* estimates) {
    // The kernel cannot return negative numbers, so both passes add this one.
    constexpr uint32_t kShift = 1u << 20;
    if (!has_rest_) prepare_rest();
    uint32_t rest[vector::codes::kNeighbourCount], near = 0;
    kernel_(query_.data(), codes, ahead, distance + kShift, bound, estimates);
    kernel_(rest_.data(), codes, codes, kShift, bound, rest);
    for (uint32_t i = 0; i < vector::codes::kNeighbourCount; ++i) {
        const uint32_t sum = std::max(estimates[i] + rest[i], 2 * kShift) - 2 * kShift;
        estimates[i] = std::min(sum, vector::codes::kNeighbourEstimateMax);
    }
    for (uint32_t i = 0; i < vector::codes::kNeighbourCount; ++i)
        near |= kBits[i] & -static_cast<uint32_t>(estimates[i] < bound);
    return near;
}

}  // namespace grape::index::graph
