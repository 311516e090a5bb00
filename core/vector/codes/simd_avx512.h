// The classes `Simd` (code_loops.h) and `Lookup` (lookup.h) for AVX-512. Included only by
// files that are compiled for it. In an anonymous namespace, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include <immintrin.h>

#include "core/vector/codes/lookup.h"
#include "core/vector/codes/lookup_avx2.h"
#include "core/vector/codes/masked_sums.h"

namespace grape::vector::codes {
namespace {

struct Avx512 {
    using Bytes = __m512i;
    using Sums = __m512i;
    using Words = uint32_t __attribute__((vector_size(64)));
    static constexpr size_t width = 64;
    static Bytes load(const uint8_t* from) { return _mm512_load_si512(from); }
    static Sums none() { return _mm512_setzero_si512(); }
    static Sums add_squares(Sums sums, Bytes a, Bytes b) {
        const __m512i apart = _mm512_abs_epi8(_mm512_sub_epi8(a, b));
        const __m512i pairs = _mm512_maddubs_epi16(apart, apart);
        return _mm512_add_epi32(sums, _mm512_madd_epi16(pairs, _mm512_set1_epi16(1)));
    }
    static Sums add_differences(Sums sums, Bytes a, Bytes b) {
        return _mm512_add_epi32(sums, _mm512_sad_epu8(a, b));
    }
    static Sums join(Sums a, Sums b) { return _mm512_add_epi32(a, b); }
    static uint32_t total(Sums sums) {
        const __m256i eight =
            _mm256_add_epi32(_mm512_castsi512_si256(sums), _mm512_extracti64x4_epi64(sums, 1));
        const __m128i four =
            _mm_add_epi32(_mm256_castsi256_si128(eight), _mm256_extracti128_si256(eight, 1));
        const __m128i two = _mm_add_epi32(four, _mm_shuffle_epi32(four, 0x4E));
        const __m128i one = _mm_add_epi32(two, _mm_shuffle_epi32(two, 0xB1));
        return static_cast<uint32_t>(_mm_cvtsi128_si32(one));
    }
};

struct WideLookup {
    using Narrow = Lookup;
    using OneBit = MaskedSums;
    static constexpr size_t width = 64;
    using Bytes = uint8_t __attribute__((vector_size(64)));
    using Pairs = uint16_t __attribute__((vector_size(64)));
    using Words = uint32_t __attribute__((vector_size(64)));
    using Ints = int32_t __attribute__((vector_size(64)));
    using Floats = float __attribute__((vector_size(64)));
    static void repeat(const uint8_t* from, Bytes& out) {
        out = reinterpret_cast<Bytes>(
            _mm512_broadcast_i32x4(_mm_load_si128(reinterpret_cast<const __m128i*>(from))));
    }
    static void join(const uint8_t* const* lanes, Bytes& out) {
        Narrow::Bytes low, high;
        Narrow::join(lanes, low);
        Narrow::join(lanes + 2, high);
        out = reinterpret_cast<Bytes>(
            _mm512_inserti64x4(_mm512_castsi256_si512(reinterpret_cast<__m256i>(low)),
                               reinterpret_cast<__m256i>(high), 1));
    }
    static uint32_t signs(const Ints& all) {
        return _mm512_cmplt_epi32_mask(reinterpret_cast<__m512i>(all), _mm512_setzero_si512());
    }
    using Products = __m512i;
    static Products add_products(Products sums, Bytes a, Bytes b) {
        return _mm512_add_epi16(
            sums, _mm512_maddubs_epi16(reinterpret_cast<__m512i>(a), reinterpret_cast<__m512i>(b)));
    }
    static Ints widen(Products sums) {
        return reinterpret_cast<Ints>(_mm512_madd_epi16(sums, _mm512_set1_epi16(1)));
    }
};

}  // namespace
}  // namespace grape::vector::codes
