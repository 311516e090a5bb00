// Quantises floats to codes (code_distance.h). Byte i is (values[i] - centres[i]) * per_step +
// 63.5, rounded and clamped to 0..kCodeMax; NaN becomes 0. The result is the same on every CPU.
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <span>

#include "core/vector/codes/code_distance.h"

namespace grape::vector::codes {

// The code of a value that is equal to its centre, before rounding.
inline constexpr float kCodeMiddle = 63.5F;

// `centres` and `code` must have as many elements as `values`.
inline void encode_code(std::span<const float> values, const float* centres, float per_step,
                        uint8_t* code) {
    search_kernels().encode(values.data(), centres, values.size(), per_step, code);
}

}  // namespace grape::vector::codes
