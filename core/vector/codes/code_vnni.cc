// Code kernels for AVX-512 with VNNI. Compiled with its own flags; see ../kernels.h for the rules.
#include <immintrin.h>

#include "core/vector/codes/code_loops.h"
#include "core/vector/codes/simd_avx512.h"

namespace grape::vector::codes {

namespace {

struct Vnni : Avx512 {
    static Products add_products(Products sums, Bytes a, Bytes b) {
        return _mm512_dpbusd_epi32(sums, a, b);
    }
    static Sums widen(Sums sums, Products products) { return _mm512_add_epi32(sums, products); }
    static Sums add_squares(Sums sums, Bytes a, Bytes b) {
        const __m512i apart = _mm512_abs_epi8(_mm512_sub_epi8(a, b));
        return _mm512_dpbusd_epi32(sums, apart, apart);
    }
};

}  // namespace

const CodeKernels vnni_code_kernels = GRAPE_CODE_KERNELS(Vnni, WideLookup);

}  // namespace grape::vector::codes
