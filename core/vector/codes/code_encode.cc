// Uses the compiler's vector extension. Every supported CPU has vectors of four floats in its
// baseline. From a plain loop, gcc generates branches for the clamping: encoding 128 values then
// takes 300 ns instead of 90 ns.
#include "core/vector/codes/code_encode.h"

#include <cstring>

namespace grape::vector::codes {
namespace {

constexpr size_t kWidth = 4, kPiece = 16;
using Floats = float __attribute__((vector_size(kWidth * sizeof(float))));
using Integers = int32_t __attribute__((vector_size(kWidth * sizeof(int32_t))));

constexpr auto kMost = static_cast<float>(kCodeMax);
// Adds 0.5 to kCodeMiddle, so that truncation to an integer rounds to the nearest one.
constexpr float kShift = kCodeMiddle + 0.5F;

Floats load(const float* from) {
    Floats out;
    std::memcpy(&out, from, sizeof(out));
    return out;
}

void encode_four(const float* values, const float* centres, float per_step, int32_t* code) {
    const Floats none{}, most = none + kMost;
    const Floats place = (load(values) - load(centres)) * per_step + kShift;
    const Floats positive = place > none ? place : none;
    const Floats held = positive < most ? positive : most;
    const Integers whole = __builtin_convertvector(held, Integers);
    std::memcpy(code, &whole, sizeof(whole));
}

uint8_t encode_one(float value, float centre, float per_step) {
    const float place = (value - centre) * per_step + kShift;
    const float positive = place > 0.0F ? place : 0.0F;
    return static_cast<uint8_t>(positive < kMost ? positive : kMost);
}

}  // namespace

void encode_code(std::span<const float> values, const float* centres, float per_step,
                 uint8_t* code) {
    size_t i = 0;
    for (; i + kPiece <= values.size(); i += kPiece) {
        int32_t whole[kPiece];
        for (size_t j = 0; j < kPiece; j += kWidth) {
            encode_four(values.data() + i + j, centres + i + j, per_step, whole + j);
        }
        for (size_t j = 0; j < kPiece; ++j) code[i + j] = static_cast<uint8_t>(whole[j]);
    }
    for (; i < values.size(); ++i) code[i] = encode_one(values[i], centres[i], per_step);
}

}  // namespace grape::vector::codes
