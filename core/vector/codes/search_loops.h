// Kernels that prepare a query (SearchKernels in code_distance.h), as templates over the class
// `Lookup` of each target (lookup.h).
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/code_encode.h"
#include "core/vector/codes/lookup.h"

namespace grape::vector::codes {
namespace {

// From a plain loop, gcc generates branches for the clamping, which take three times as long.
template <class Lookup>
void encode_values(const float* values, const float* centres, size_t size, float per_step,
                   uint8_t* code) {
    using Floats = typename Lookup::Floats;
    constexpr size_t kPiece = Lookup::width, kAtOnce = kPiece / 4;
    // Adds 0.5 to kCodeMiddle, so that truncation to an integer rounds to the nearest one.
    constexpr float kShift = kCodeMiddle + 0.5F, kMost = kCodeMax;
    const auto place_of = [per_step](const auto& value, const auto& centre, auto& place) {
        const auto none = decltype(value - centre){};
        place = (value - centre) * per_step + kShift;
        place = smaller<Lookup>(larger<Lookup>(place, none), none + kMost);
    };
    size_t i = 0;
    for (; i + kPiece <= size; i += kPiece) {
        int32_t whole[kPiece];
        for (size_t j = 0; j < kPiece; j += kAtOnce) {
            Floats value, centre, place;
            __builtin_memcpy(&value, values + i + j, sizeof(value));
            __builtin_memcpy(&centre, centres + i + j, sizeof(centre));
            place_of(value, centre, place);
            const auto part = __builtin_convertvector(place, typename Lookup::Ints);
            __builtin_memcpy(whole + j, &part, sizeof(part));
        }
        for (size_t j = 0; j < kPiece; ++j) code[i + j] = static_cast<uint8_t>(whole[j]);
    }
    for (; i < size; ++i) {
        float place = 0;
        place_of(values[i], centres[i], place);
        code[i] = static_cast<uint8_t>(place);
    }
}

inline void subtract_floats(const float* values, const uint8_t* others, size_t size, float* out) {
    for (size_t i = 0; i < size; ++i) {
        float other = 0;
        __builtin_memcpy(&other, others + i * sizeof(other), sizeof(other));
        out[i] = values[i] - other;
    }
}

}  // namespace
}  // namespace grape::vector::codes
