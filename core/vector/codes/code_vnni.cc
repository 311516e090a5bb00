// Code kernels for AVX-512 with VNNI. Compiled with its own flags; see ../kernels.h for the rules.
#include <immintrin.h>

#include "core/vector/codes/code_loops.h"
#include "core/vector/codes/simd_avx512.h"

namespace grape::vector::codes {

namespace {

struct Vnni : Avx512 {
    static Sums add_squares(Sums sums, Bytes a, Bytes b) {
        const __m512i apart = _mm512_abs_epi8(_mm512_sub_epi8(a, b));
        return _mm512_dpbusd_epi32(sums, apart, apart);
    }
};

struct VnniLookup : WideLookup {
    static Products add_products(Products sums, Bytes a, Bytes b) {
        return _mm512_dpbusd_epi32(sums, reinterpret_cast<__m512i>(a),
                                   reinterpret_cast<__m512i>(b));
    }
    static Ints widen(Products sums) { return reinterpret_cast<Ints>(sums); }
};

}  // namespace

const CodeKernels vnni_code_kernels = GRAPE_CODE_KERNELS(Vnni, VnniLookup);

}  // namespace grape::vector::codes
