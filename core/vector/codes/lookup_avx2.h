// Lookup: registers of 32 bytes for the kernels in lookup.h. Included only by files that
// are compiled for AVX2 or later. In an anonymous namespace, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include <immintrin.h>

#include <cstdint>

namespace grape::vector::codes {
namespace {

struct Lookup {
    static constexpr size_t width = 32;
    using Bytes = uint8_t __attribute__((vector_size(32)));
    using Pairs = uint16_t __attribute__((vector_size(32)));
    using Words = uint32_t __attribute__((vector_size(32)));
    using Ints = int32_t __attribute__((vector_size(32)));
    using Floats = float __attribute__((vector_size(32)));
    static void repeat(const uint8_t* from, Bytes& out) {
        out = reinterpret_cast<Bytes>(
            _mm256_broadcastsi128_si256(_mm_load_si128(reinterpret_cast<const __m128i*>(from))));
    }
    static void join(const uint8_t* const* lanes, Bytes& out) {
        const auto load = [](const uint8_t* from) {
            return _mm_loadu_si128(reinterpret_cast<const __m128i*>(from));
        };
        out = reinterpret_cast<Bytes>(
            _mm256_inserti128_si256(_mm256_castsi128_si256(load(lanes[0])), load(lanes[1]), 1));
    }
    static uint32_t signs(const Ints& all) {
        return static_cast<uint32_t>(_mm256_movemask_ps(reinterpret_cast<__m256>(all)));
    }
    using Products = __m256i;
    static Products add_products(Products sums, Bytes a, Bytes b) {
        return _mm256_add_epi16(
            sums, _mm256_maddubs_epi16(reinterpret_cast<__m256i>(a), reinterpret_cast<__m256i>(b)));
    }
    static Ints widen(Products sums) {
        return reinterpret_cast<Ints>(_mm256_madd_epi16(sums, _mm256_set1_epi16(1)));
    }
    static void look_up(const Bytes& table, const Bytes& index, Bytes& out) {
        out = reinterpret_cast<Bytes>(_mm256_shuffle_epi8(reinterpret_cast<__m256i>(table),
                                                          reinterpret_cast<__m256i>(index)));
    }
};

}  // namespace
}  // namespace grape::vector::codes
