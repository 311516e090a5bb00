// The classes `Simd` (code_loops.h) and `Lookup` (neighbour_loops.h) for AVX-512. Included only by
// files that are compiled for it. In an anonymous namespace, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include <immintrin.h>

#include "core/vector/codes/lookup_avx2.h"

namespace grape::vector::codes {
namespace {

struct Avx512 {
    using Bytes = __m512i;
    using Sums = __m512i;
    static constexpr size_t width = 64;
    static Bytes load(const uint8_t* from) { return _mm512_load_si512(from); }
    static Sums none() { return _mm512_setzero_si512(); }
    using Products = __m512i;
    static Bytes load_any(const uint8_t* from) { return _mm512_loadu_si512(from); }
    template <int mask>
    static Bytes field(Bytes bytes, int shift) {
        return _mm512_and_si512(_mm512_srl_epi16(bytes, _mm_cvtsi32_si128(shift)),
                                _mm512_set1_epi8(mask));
    }
    static Products no_products() { return _mm512_setzero_si512(); }
    static Products add_products(Products sums, Bytes a, Bytes b) {
        return _mm512_add_epi16(sums, _mm512_maddubs_epi16(a, b));
    }
    static Sums widen(Sums sums, Products products) {
        return _mm512_add_epi32(sums, _mm512_madd_epi16(products, _mm512_set1_epi16(1)));
    }
    static Sums add_squares(Sums sums, Bytes a, Bytes b) {
        const __m512i apart = _mm512_abs_epi8(_mm512_sub_epi8(a, b));
        return widen(sums, _mm512_maddubs_epi16(apart, apart));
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

// The 32 neighbours fill only half of a register, so each step takes two groups with one bit, or
// both bits of one group.
struct WideLookup : Lookup {
    template <int bits>
    static void sum_wide(const uint8_t* tables, const uint8_t* codes, const uint8_t* ahead,
                         uint32_t groups, Pairs (&both)[bits][1], Pairs (&odd)[bits][1]) {
        const auto table = [&](size_t at) {
            const auto* const from = reinterpret_cast<const __m128i*>(tables + at);
            const __m512i first = _mm512_broadcast_i32x4(_mm_load_si128(from));
            return bits == 2 ? first
                             : _mm512_mask_broadcast_i32x4(first, 0xFF00, _mm_load_si128(from + 2));
        };
        const __m512i nibble = _mm512_set1_epi8(15);
        __m512i all = _mm512_setzero_si512(), odds = all;
        for (size_t at = 0; at < size_t{groups} * 32 * bits; at += 64, tables += 64 / bits) {
            __builtin_prefetch(ahead + at);
            const __m512i code = _mm512_loadu_si512(codes + at);
            const __m512i low = _mm512_and_si512(code, nibble);
            const __m512i high = _mm512_and_si512(_mm512_srli_epi16(code, 4), nibble);
            const __m512i sum = _mm512_add_epi8(_mm512_shuffle_epi8(table(0), low),
                                                _mm512_shuffle_epi8(table(16), high));
            all = _mm512_add_epi16(all, sum);
            odds = _mm512_add_epi16(odds, _mm512_srli_epi16(sum, 8));
        }
        both[0][0] = reinterpret_cast<Pairs>(_mm512_castsi512_si256(all));
        odd[0][0] = reinterpret_cast<Pairs>(_mm512_castsi512_si256(odds));
        both[bits - 1][0] += reinterpret_cast<Pairs>(_mm512_extracti64x4_epi64(all, 1));
        odd[bits - 1][0] += reinterpret_cast<Pairs>(_mm512_extracti64x4_epi64(odds, 1));
    }
};

}  // namespace
}  // namespace grape::vector::codes
