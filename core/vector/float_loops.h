// Kernel loops over f32 and f16 rows; kernel_loops.h describes `Simd` and the rules. Thread-safe:
// pure functions.
//
// Rows are scored one at a time, without software prefetch. Both alternatives were slower in
// measurements with rows of 0.5 to 6 KiB: interleaving several rows halved the memory bandwidth,
// and prefetching 1 to 8 KiB ahead cost up to a quarter of it. Rows are adjacent, so the CPU
// prefetches them anyway.
#pragma once

#include <type_traits>

#include "core/vector/kernels.h"

#if defined(__clang__)
#define GRAPE_UNROLL _Pragma("unroll")
#else
#define GRAPE_UNROLL _Pragma("GCC unroll 8")
#endif

namespace grape::vector {
namespace {

constexpr size_t kLaneCount = 32;

// Each of these classes defines a distance: term() is summed over all pairs of elements, and
// finish() turns the sum into the score.
struct FloatDot {
    template <class Simd>
    static typename Simd::Floats term(typename Simd::Floats a, typename Simd::Floats b) {
        return Simd::mul(a, b);
    }
    static float finish(float sum) { return sum; }
};
struct FloatCosine : FloatDot {
    static float finish(float sum) { return sum > 1.0F ? 1.0F : sum < -1.0F ? -1.0F : sum; }
};
struct FloatEuclid {
    template <class Simd>
    static typename Simd::Floats term(typename Simd::Floats a, typename Simd::Floats b) {
        const typename Simd::Floats difference = Simd::sub(a, b);
        return Simd::mul(difference, difference);
    }
    static float finish(float sum) { return __builtin_sqrtf(sum); }
};
struct FloatManhattan {
    template <class Simd>
    static typename Simd::Floats term(typename Simd::Floats a, typename Simd::Floats b) {
        return Simd::abs(Simd::sub(a, b));
    }
    static float finish(float sum) { return sum; }
};

struct F32Row {
    static constexpr size_t bytes = 4;
    template <class Simd>
    static typename Simd::Floats load(const uint8_t* from) {
        return Simd::load_f32(from);
    }
    template <class Simd>
    static typename Simd::Floats load_part(const uint8_t* from, size_t n) {
        return Simd::load_f32_part(from, n);
    }
};
struct F16Row {
    static constexpr size_t bytes = 2;
    template <class Simd>
    static typename Simd::Floats load(const uint8_t* from) {
        return Simd::load_f16(from);
    }
    template <class Simd>
    static typename Simd::Floats load_part(const uint8_t* from, size_t n) {
        return Simd::load_f16_part(from, n);
    }
};

template <class Simd, class Row, class Measure>
float sum_floats(const uint8_t* query, const uint8_t* row, size_t dim) {
    constexpr size_t width = Simd::float_width;
    constexpr size_t registers = kLaneCount / width;
    typename Simd::Floats sums[registers];
    GRAPE_UNROLL
    for (size_t r = 0; r < registers; ++r) sums[r] = Simd::zero();

    const auto add_at = [&](size_t r, size_t at) {
        sums[r] = Simd::add(
            sums[r], Measure::template term<Simd>(Simd::load_f32(query + at * sizeof(float)),
                                                  Row::template load<Simd>(row + at * Row::bytes)));
    };
    size_t i = 0;
    for (; i + kLaneCount <= dim; i += kLaneCount) {
        GRAPE_UNROLL
        for (size_t r = 0; r < registers; ++r) add_at(r, i + r * width);
    }
    if (i == dim) return Measure::finish(Simd::fold(sums));

    GRAPE_UNROLL
    for (size_t r = 0; r < registers; ++r, i += width) {
        if (i + width <= dim) {
            add_at(r, i);
        } else if (i < dim) {
            sums[r] = Simd::add(sums[r],
                                Measure::template term<Simd>(
                                    Simd::load_f32_part(query + i * sizeof(float), dim - i),
                                    Row::template load_part<Simd>(row + i * Row::bytes, dim - i)));
        }
    }
    return Measure::finish(Simd::fold(sums));
}

template <class Simd, class Row, class Measure>
void score_floats(const void* query, const void* rows, size_t stride_bytes, size_t count,
                  size_t dim, float* scores) {
    const auto* from = static_cast<const uint8_t*>(query);
    const auto* row = static_cast<const uint8_t*>(rows);
    for (size_t i = 0; i < count; ++i) {
        scores[i] = sum_floats<Simd, Row, Measure>(from, row + i * stride_bytes, dim);
        if constexpr (std::is_same_v<Measure, FloatEuclid>) {
            if (scores[i] < kEuclidMin || scores[i] > kEuclidMax)
                scores[i] = wide_euclid(from, row + i * stride_bytes, Row::bytes, dim);
        }
    }
}

}  // namespace
}  // namespace grape::vector
