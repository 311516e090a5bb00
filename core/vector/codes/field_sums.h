// FieldSums: the products of a query with codes whose fields have 2 or 4 bits (entries.h). Each
// lane of a register holds 16 bytes of another code. A field is cut out of each byte, and
// multiplied by the value of the query. So a table has the values for one field of each of 16
// bytes.
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/entries.h"
#include "core/vector/codes/lookup.h"

namespace grape::vector::codes {
namespace {

template <class Lookup, uint32_t field_bits>
class FieldSums {
    using Bytes = typename Lookup::Bytes;
    using Ints = typename Lookup::Ints;
    static constexpr size_t width = Lookup::width;

  public:
    // The upper field of a half byte stays in its place, so the values for the lower one are
    // scaled.
    static constexpr uint32_t bits = field_bits, scale = bits == 2 ? 4 : 1;
    static constexpr size_t entries = width / 4, tables_per_byte = 8 / bits;
    static constexpr size_t offset_per_byte = 0, bytes_max = 8 * kEntryStepBytes;

    [[gnu::always_inline]] static void put_tables(const int8_t* __restrict values,
                                                  uint8_t* __restrict tables) {
        for (size_t byte = 0; byte < kEntryStepBytes; ++byte) {
#pragma GCC unroll 4
            for (size_t field = 0; field < tables_per_byte; ++field) {
                tables[field * kEntryStepBytes + byte] = static_cast<uint8_t>(
                    values[byte * tables_per_byte + field] * (field % 2 == 0 ? int{scale} : 1));
            }
        }
    }

    [[gnu::always_inline]] void add(const uint8_t* const* codes, size_t at, const uint8_t* tables) {
        constexpr size_t kPerHalf = tables_per_byte / 2;
        Bytes values[tables_per_byte];
#pragma GCC unroll 4
        for (size_t i = 0; i < tables_per_byte; ++i)
            Lookup::repeat(tables + i * kEntryStepBytes, values[i]);
#pragma GCC unroll 4
        for (size_t row = 0; row < 4; ++row) {
            const uint8_t* lanes[width / 16];
#pragma GCC unroll 4
            for (size_t lane = 0; lane < width / 16; ++lane)
                lanes[lane] = codes[4 * lane + row] + at;
            Bytes low;
            Lookup::join(lanes, low);
            const auto high =
                __builtin_bit_cast(Bytes, __builtin_bit_cast(typename Lookup::Pairs, low) >> 4);
#pragma GCC unroll 4
            for (size_t i = 0; i < tables_per_byte; ++i) {
                const auto mask = static_cast<uint8_t>(((1 << bits) - 1) << i % kPerHalf * bits);
                rows_[row] =
                    Lookup::add_products(rows_[row], (i < kPerHalf ? low : high) & mask, values[i]);
            }
        }
    }
    [[gnu::always_inline]] void move_to(Ints* sums) {
        *sums += add_in_lanes(Lookup::widen(rows_[0]), Lookup::widen(rows_[1]),
                              Lookup::widen(rows_[2]), Lookup::widen(rows_[3]));
        *this = {};
    }

  private:
    typename Lookup::Products rows_[4] = {};
};

}  // namespace
}  // namespace grape::vector::codes
