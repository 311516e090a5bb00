// BitSums: the products of a query with codes whose fields have one bit (entries.h). A byte of the
// codes has two tables of 16 bytes, one for each half. Byte i of a table is the sum of the four
// values of the query whose bit is set in i, plus an offset.
//
// A table look-up needs the same byte of 16 codes in each lane of a register, so the codes are
// transposed, 16 bytes at a time. Without masks (masked_sums.h), that is still faster than one
// product for each bit.
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/entries.h"
#include "core/vector/codes/lookup.h"

namespace grape::vector::codes {
namespace {

template <class Lookup>
class BitSums {
    using Bytes = typename Lookup::Bytes;
    using Pairs = typename Lookup::Pairs;
    using Words = typename Lookup::Words;
    static constexpr size_t width = Lookup::width;

  public:
    static constexpr uint32_t bits = 1, scale = 1, offset = 4 * field_facts(1).value_max;
    static constexpr size_t entries = width, tables_per_byte = 32;
    // What the tables add for each byte of a code, and for how many bytes the sums have room.
    static constexpr size_t offset_per_byte = size_t{2} * offset, bytes_max = 256;
    static_assert(bytes_max * 2 * offset_per_byte <= UINT16_MAX);

    // Writes the tables for the values of one step.
    [[gnu::always_inline]] static void put_tables(const int8_t* values, uint8_t* tables) {
        for (size_t i = 0; i < 8 * kEntryStepBytes; i += 16) {
            Bytes all, place;
            Lookup::repeat(reinterpret_cast<const uint8_t*>(values + i), all);
            for (size_t k = 0; k < width; ++k) place[k] = static_cast<uint8_t>(k);
#pragma GCC unroll 4
            for (uint8_t first = 0; first < 64; first += width) {
                Bytes sums = Bytes{} + offset;
#pragma GCC unroll 4
                for (uint8_t bit = 0; bit < 4; ++bit) {
                    Bytes value;
                    Lookup::look_up(all, (place + first) / 16 * 4 + bit, value);
                    sums += value & -(place >> bit & 1);
                }
                __builtin_memcpy(tables + 4 * i + first, &sums, sizeof(sums));
            }
        }
    }

    // Adds the step from `at` on of each code.
    [[gnu::always_inline]] void add(const uint8_t* const* codes, size_t at, const uint8_t* tables) {
        // In this order, move_to() need not sort the sums.
        const auto load = [codes, at](size_t byte) {
            const uint8_t* lanes[width / 16];
#pragma GCC unroll 4
            for (size_t lane = 0; lane < width / 16; ++lane)
                lanes[lane] = codes[byte % 4 * (width / 4) + lane * 4 + byte / 4] + at;
            Bytes joined;
            Lookup::join(lanes, joined);
            return joined;
        };
        Bytes low[8], high[8];
#pragma GCC unroll 8
        for (size_t i = 0; i < 8; ++i) {
            const Bytes a = load(i), b = load(i + 8);
            low[i] = zip<0>(a, b);
            high[i] = zip<1>(a, b);
        }
        add_half(low, tables);
        add_half(high, tables + 8 * tables_per_byte);
    }
    // Adds the sums to those of the codes in their order, and begins again.
    [[gnu::always_inline]] void move_to(typename Lookup::Ints* sums) {
        using Ints = typename Lookup::Ints;
        const auto odds = __builtin_bit_cast(Words, odd_);
        const auto evens = __builtin_bit_cast(Words, both_ - (odd_ << 8));
        sums[0] += __builtin_bit_cast(Ints, evens & 0xFFFF);
        sums[1] += __builtin_bit_cast(Ints, odds & 0xFFFF);
        sums[2] += __builtin_bit_cast(Ints, evens >> 16);
        sums[3] += __builtin_bit_cast(Ints, odds >> 16);
        both_ = odd_ = Pairs{};
    }

  private:
    // Moves one bit of the number of a register into the number of a byte.
    [[gnu::always_inline]] static void zip_all(Bytes (&rows)[8]) {
        Bytes next[8];
#pragma GCC unroll 4
        for (size_t i = 0; i < 4; ++i) {
            next[2 * i] = zip<0>(rows[i], rows[i + 4]);
            next[2 * i + 1] = zip<1>(rows[i], rows[i + 4]);
        }
#pragma GCC unroll 8
        for (size_t i = 0; i < 8; ++i) rows[i] = next[i];
    }
    [[gnu::always_inline]] void add_half(Bytes (&rows)[8], const uint8_t* tables) {
        zip_all(rows);
        zip_all(rows);
        zip_all(rows);
#pragma GCC unroll 8
        for (size_t i = 0; i < 8; ++i) {
            Bytes low, high, first, second;
            Lookup::repeat(tables + i * tables_per_byte, low);
            Lookup::repeat(tables + i * tables_per_byte + 16, high);
            Lookup::look_up(low, rows[i] & 15, first);
            Lookup::look_up(high, rows[i] >> 4, second);
            const Pairs sum = __builtin_bit_cast(Pairs, first + second);
            both_ += sum;
            if constexpr (requires { Lookup::add_odd(sum, sum); }) {
                odd_ = Lookup::add_odd(odd_, sum);
            } else {
                odd_ += sum >> 8;
            }
        }
    }

    // `odd_` has the sums of bytes 1, 3, 5 ..., and `both_` these, times 256, plus the others.
    Pairs both_ = {}, odd_ = {};
};

}  // namespace
}  // namespace grape::vector::codes
