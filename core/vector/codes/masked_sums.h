// MaskedSums: the sums of bit_sums.h for AVX-512, which needs no transposition. Eight bytes of a
// code are the mask for adding 64 values of the query. So the tables are just these values.
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include <immintrin.h>

#include "core/vector/codes/entries.h"

namespace grape::vector::codes {
namespace {

class MaskedSums {
    using Bytes = char __attribute__((vector_size(64)));  // gcc would copy each __m512i

  public:
    static constexpr uint32_t bits = 1, scale = 1;
    static constexpr size_t entries = 16, tables_per_byte = 8;
    static constexpr size_t offset_per_byte = size_t{8} * field_facts(1).value_max, bytes_max = 64;

    [[gnu::always_inline]] MaskedSums() {
#pragma GCC unroll 16
        for (Bytes& row : rows_) row = Bytes{} + kStart;
    }
    [[gnu::always_inline]] static void put_tables(const int8_t* values, uint8_t* tables) {
        __builtin_memcpy(tables, values, tables_per_byte * kEntryStepBytes);
    }

    [[gnu::always_inline]] void add(const uint8_t* const* codes, size_t at, const uint8_t* tables) {
        const __m512i values[] = {_mm512_loadu_si512(tables), _mm512_loadu_si512(tables + 64)};
#pragma GCC unroll 16
        for (size_t i = 0; i < entries; ++i) {
#pragma GCC unroll 2
            for (size_t half = 0; half < 2; ++half) {
                __mmask64 mask = 0;
                __builtin_memcpy(&mask, codes[i] + at + 8 * half, sizeof(mask));
                rows_[i] = reinterpret_cast<Bytes>(
                    _mm512_mask_add_epi8(row(i), mask, row(i), values[half]));
            }
        }
        offset_ += static_cast<int>(offset_per_byte * kEntryStepBytes);
    }
    template <class Ints>
    [[gnu::always_inline]] void move_to(Ints* sums) {
        const auto of_two = [this](size_t i) {
            return _mm512_packus_epi32(_mm512_sad_epu8(row(i), _mm512_setzero_si512()),
                                       _mm512_sad_epu8(row(i + 1), _mm512_setzero_si512()));
        };
        const auto of_four = [&](size_t i) {  // with a part of each sum in each lane
            return _mm512_madd_epi16(_mm512_packus_epi32(of_two(i), of_two(i + 2)),
                                     _mm512_set1_epi16(1));
        };
        const auto add_lanes = [](__m512i a, __m512i b) {
            return _mm512_add_epi32(_mm512_shuffle_i32x4(a, b, 0x88),
                                    _mm512_shuffle_i32x4(a, b, 0xDD));
        };
        const __m512i all =
            add_lanes(add_lanes(of_four(0), of_four(4)), add_lanes(of_four(8), of_four(12)));
        *sums += reinterpret_cast<Ints>(all) + offset_;
        *this = {};
    }

  private:
    static constexpr char kStart = bytes_max / 8 * field_facts(1).value_max;  // keeps sums >= 0

    [[gnu::always_inline]] __m512i row(size_t i) const {
        return reinterpret_cast<__m512i>(rows_[i]);
    }

    Bytes rows_[entries];
    int offset_ = -64 * kStart;
};

}  // namespace
}  // namespace grape::vector::codes
