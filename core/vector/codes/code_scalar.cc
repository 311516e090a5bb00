// Portable code kernels, for CPUs without a SIMD target and as the reference in tests.
#include "core/vector/codes/code_loops.h"

namespace grape::vector::codes {

namespace {

struct Scalar {
    using Bytes = int32_t;
    using Sums = uint32_t;
    static constexpr size_t width = 1;
    static Bytes load(const uint8_t* from) { return *from; }
    static Sums none() { return 0; }
    static Sums add_squares(Sums sums, Bytes a, Bytes b) {
        return sums + static_cast<uint32_t>((a - b) * (a - b));
    }
    static Sums add_differences(Sums sums, Bytes a, Bytes b) {
        return sums + static_cast<uint32_t>(a < b ? b - a : a - b);
    }
    static Sums join(Sums a, Sums b) { return a + b; }
    static uint32_t total(Sums sums) { return sums; }
};

struct Lookup : Lookup16 {
    using Products = Ints;
    static Products add_products(Products sums, Bytes a, Bytes b) {
        for (size_t i = 0; i < width; ++i) sums[i / 4] += a[i] * static_cast<int8_t>(b[i]);
        return sums;
    }
    static Ints widen(Products sums) { return sums; }
    static void look_up(const Bytes& table, const Bytes& index, Bytes& out) {
        for (size_t i = 0; i < width; ++i) out[i] = table[index[i]];
    }
};

}  // namespace

const CodeKernels scalar_code_kernels = GRAPE_CODE_KERNELS(Scalar, Lookup);

}  // namespace grape::vector::codes
