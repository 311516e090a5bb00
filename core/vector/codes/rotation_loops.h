// The Walsh-Hadamard transformation for rotation.h, as a template over the class `Lookup` of each
// target (lookup.h). All targets add the same numbers in the same order.
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include <cstddef>
#include <utility>

namespace grape::vector::codes {
namespace {

template <size_t apart, class Floats, size_t... lane>
[[gnu::always_inline]] inline void combine_lanes(Floats& x, std::index_sequence<lane...> lanes) {
    x = Floats{x[lane ^ apart]...} + x * Floats{((lane & apart) == 0 ? 1.0F : -1.0F)...};
    if constexpr (2 * apart < sizeof...(lane)) combine_lanes<2 * apart>(x, lanes);
}

// Transforms the values within a register.
template <class Floats>
[[gnu::always_inline]] inline void transform_register(Floats& x) {
    constexpr size_t width = sizeof(Floats) / sizeof(float);
    if constexpr (width > 1) combine_lanes<1>(x, std::make_index_sequence<width>());
}

template <size_t half, class Floats, size_t count>
[[gnu::always_inline]] inline void combine_registers(Floats (&x)[count]) {
#pragma GCC unroll 4
    for (size_t pair = 0; pair < count / 2; ++pair) {
        const size_t k = pair + (pair & ~(half - 1));
        const Floats a = x[k], b = x[k + half];
        x[k] = a + b;
        x[k + half] = a - b;
    }
    if constexpr (2 * half < count) combine_registers<2 * half>(x);
}

// Combines `count` transformed groups of `apart` values each to one group. The first pass has
// groups of one register, which it multiplies by their factors and transforms before.
template <class Floats, size_t count, bool is_first>
void combine_groups(float* values, const float* factors, size_t size, size_t apart) {
    constexpr size_t width = sizeof(Floats) / sizeof(float);
    for (size_t i = 0; i < size / count; i += width) {
        const size_t at = i + (count - 1) * (i & ~(apart - 1));
        Floats x[count];
#pragma GCC unroll 8
        for (size_t k = 0; k < count; ++k) {
            __builtin_memcpy(&x[k], values + at + k * apart, sizeof(Floats));
            if (!is_first) continue;
            Floats factor;
            __builtin_memcpy(&factor, factors + at + k * apart, sizeof(factor));
            x[k] *= factor;
            transform_register(x[k]);
        }
        combine_registers<1>(x);
#pragma GCC unroll 8
        for (size_t k = 0; k < count; ++k) {
            __builtin_memcpy(values + at + k * apart, &x[k], sizeof(Floats));
        }
    }
}

template <class Lookup>
void hadamard(float* values, const float* factors, size_t size) {
    using Floats = typename Lookup::Floats;
    constexpr size_t width = sizeof(Floats) / sizeof(float);
    if (size < 8 * width) {
        if constexpr (requires { typename Lookup::Narrow; })
            return hadamard<typename Lookup::Narrow>(values, factors, size);
        for (size_t i = 0; i < size; ++i) values[i] *= factors[i];
        for (size_t apart = 1; apart < size; apart *= 2) {
            combine_groups<float, 2, false>(values, factors, size, apart);
        }
        return;
    }
    combine_groups<Floats, 8, true>(values, factors, size, width);
    size_t apart = 8 * width;
    for (; 8 * apart <= size; apart *= 8) {
        combine_groups<Floats, 8, false>(values, factors, size, apart);
    }
    if (4 * apart == size) combine_groups<Floats, 4, false>(values, factors, size, apart);
    if (2 * apart == size) combine_groups<Floats, 2, false>(values, factors, size, apart);
}

}  // namespace
}  // namespace grape::vector::codes
