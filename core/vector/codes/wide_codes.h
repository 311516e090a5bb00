// Code distances (code_distance.h) that are floats, turned into integers of the same order.
//
// The measures `float_*` compare codes that consist of f32 values, padded with zeros. The measures
// `*inverted*` need a weight, an f64, directly after each code, and multiply the squared distance
// by both weights. With weights of 1 / |x|^2, this is the squared distance of the vectors x /
// |x|^2.
//
// Invariant: a distance is less than 2^30, and the same on every CPU.
// Thread-safe: pure functions.
#pragma once

#include <bit>
#include <cstdint>

#include "core/vector/codes/code_distance.h"

namespace grape::vector::codes {

// For values that are not negative. NaN counts as the greatest one.
inline uint32_t distance_of_float(float value) {
    constexpr float kMost = 3e38F;
    return std::bit_cast<uint32_t>(value < kMost ? value : kMost) >> 1;
}
inline float float_of_distance(uint32_t distance) {
    return std::bit_cast<float>(distance << 1);
}
// For `float_dot`: a greater product is nearer.
inline uint32_t distance_of_product(float product) {
    constexpr uint32_t kZero = 1u << 29;
    return product > 0 ? kZero - distance_of_float(product) / 2
                       : kZero + distance_of_float(product == 0 ? 0 : -product) / 2;
}

// Null for the measures that have kernels for each CPU target.
CodeDistances wide_distances(CodeMeasure measure);

}  // namespace grape::vector::codes
