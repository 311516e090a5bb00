#include "core/vector/codes/wide_codes.h"

#include <algorithm>
#include <cstring>

#include "core/vector/distance.h"

namespace grape::vector::codes {
namespace {

template <Distance distance>
void score_exactly(const uint8_t* query, const uint8_t* const* rows, size_t count, size_t bytes,
                   uint32_t* distances) {
    constexpr size_t kPrefetchBytes = 512;
    for (size_t i = 0; i < count; ++i) {
        for (size_t at = 0; at < std::min(bytes, kPrefetchBytes); at += kCodeLineBytes) {
            __builtin_prefetch(rows[i] + at);
        }
    }
    constexpr Datatype type = distance == Distance::hamming ? Datatype::u8 : Datatype::f32;
    const ScoreBlock kernel = score_block(type, distance);
    for (size_t i = 0; i < count; ++i) {
        float score = 0;
        kernel(query, rows[i], 0, 1, bytes / element_bytes(type), &score);
        distances[i] = distance == Distance::hamming ? static_cast<uint32_t>(score)
                       : distance == Distance::dot   ? distance_of_product(score)
                                                     : distance_of_float(score);
    }
}

double weight_at(const uint8_t* at) {
    double out = 0;
    std::memcpy(&out, at, sizeof(out));
    return out;
}

template <bool has_floats>
void score_inverted(const uint8_t* query, const uint8_t* const* rows, size_t count, size_t bytes,
                    uint32_t* distances) {
    for (size_t i = 0; i < count; ++i) __builtin_prefetch(rows[i] + bytes);
    code_distances(has_floats ? CodeMeasure::float_euclid : CodeMeasure::squares)(
        query, rows, count, bytes, distances);
    const double own = weight_at(query + bytes);
    for (size_t i = 0; i < count; ++i) {
        const double length = float_of_distance(distances[i]);
        const double squares = has_floats ? length * length : distances[i];
        const double inverted = squares * own * weight_at(rows[i] + bytes);
        distances[i] = distance_of_float(static_cast<float>(std::min(inverted, 1e38)));
    }
}

}  // namespace

CodeDistances wide_distances(CodeMeasure measure) {
    switch (measure) {
        case CodeMeasure::inverted_squares:
            return score_inverted<false>;
        case CodeMeasure::float_euclid:
            return score_exactly<Distance::euclid>;
        case CodeMeasure::float_manhattan:
            return score_exactly<Distance::manhattan>;
        case CodeMeasure::float_dot:
            return score_exactly<Distance::dot>;
        case CodeMeasure::float_inverted:
            return score_inverted<true>;
        case CodeMeasure::bits:
            return score_exactly<Distance::hamming>;
        case CodeMeasure::squares:
        case CodeMeasure::differences:
            break;
    }
    return nullptr;
}

}  // namespace grape::vector::codes
