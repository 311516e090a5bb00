// The Walsh-Hadamard transformation for rotation.h, as a template over the class `Lookup` of each
// target (neighbour_loops.h). All targets add the same numbers in the same order.
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include <cstddef>

namespace grape::vector::codes {
namespace {

using FourFloats = float __attribute__((vector_size(16)));

// Transforms each group of eight adjacent values, after multiplying them by their factors.
inline void transform_groups(float* values, const float* factors, size_t size) {
    const auto transform_four = [&](size_t first) {
        FourFloats x, factor;
        __builtin_memcpy(&x, values + first, sizeof(x));
        __builtin_memcpy(&factor, factors + first, sizeof(factor));
        x *= factor;
        x = FourFloats{x[1], x[0], x[3], x[2]} + x * FourFloats{1, -1, 1, -1};
        return FourFloats{x[2], x[3], x[0], x[1]} + x * FourFloats{1, 1, -1, -1};
    };
    for (size_t i = 0; i < size; i += 8) {
        const FourFloats a = transform_four(i), b = transform_four(i + 4);
        const FourFloats sum = a + b, difference = a - b;
        __builtin_memcpy(values + i, &sum, sizeof(sum));
        __builtin_memcpy(values + i + 4, &difference, sizeof(difference));
    }
}

// Combines transformed groups of `half` values to groups that are twice as large.
template <class Floats>
void combine_groups(float* values, size_t size, size_t half) {
    constexpr size_t width = sizeof(Floats) / sizeof(float);
    for (size_t i = 0; i < size / 2; i += width) {
        float* const at = values + i + (i & ~(half - 1));
        Floats a, b;
        __builtin_memcpy(&a, at, sizeof(a));
        __builtin_memcpy(&b, at + half, sizeof(b));
        const Floats sum = a + b, difference = a - b;
        __builtin_memcpy(at, &sum, sizeof(sum));
        __builtin_memcpy(at + half, &difference, sizeof(difference));
    }
}

template <class Lookup>
void hadamard(float* values, const float* factors, size_t size) {
    if (size < 8) {
        for (size_t i = 0; i < size; ++i) values[i] *= factors[i];
        for (size_t half = 1; half < size; half *= 2) combine_groups<float>(values, size, half);
        return;
    }
    transform_groups(values, factors, size);
    for (size_t half = 8; half < size; half *= 2) {
        combine_groups<typename Lookup::Floats>(values, size, half);
    }
}

}  // namespace
}  // namespace grape::vector::codes
