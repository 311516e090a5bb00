// Loops of the code kernels, written once as templates over a class `Simd` that each target file
// defines:
//   Bytes, Sums, width          register types; number of bytes in a register, a divisor of 64
//   load(from), none()          aligned load; sums of zero
//   add_squares, add_differences(sums, a, b)      bytes are at most kCodeMax
//   join(a, b), total(sums)                       exact unsigned sums
//   Words                       optional: Sums as numbers of 32 bits
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/code_distance.h"
#include "core/vector/codes/entry_loops.h"
#include "core/vector/codes/rotation_loops.h"
#include "core/vector/codes/search_loops.h"

namespace grape::vector::codes {
namespace {

struct CodeSquares {
    template <class Simd>
    static typename Simd::Sums add(typename Simd::Sums sums, typename Simd::Bytes a,
                                   typename Simd::Bytes b) {
        return Simd::add_squares(sums, a, b);
    }
};
struct CodeDifferences {
    template <class Simd>
    static typename Simd::Sums add(typename Simd::Sums sums, typename Simd::Bytes a,
                                   typename Simd::Bytes b) {
        return Simd::add_differences(sums, a, b);
    }
};

// Keeps two independent sums, so that an addition need not wait for the previous one.
template <class Simd, class Measure>
inline uint32_t sum_codes(const uint8_t* query, const uint8_t* row, size_t bytes) {
    typename Simd::Sums even = Simd::none();
    typename Simd::Sums odd = Simd::none();
    size_t i = 0;
    for (; i + 2 * Simd::width <= bytes; i += 2 * Simd::width) {
        even = Measure::template add<Simd>(even, Simd::load(query + i), Simd::load(row + i));
        odd = Measure::template add<Simd>(odd, Simd::load(query + i + Simd::width),
                                          Simd::load(row + i + Simd::width));
    }
    if (Simd::width == kCodeLineBytes && i < bytes) {
        even = Measure::template add<Simd>(even, Simd::load(query + i), Simd::load(row + i));
    }
    return Simd::total(Simd::join(even, odd));
}

// In wide registers, this takes half as many steps as four totals.
template <class Words, class Sums>
[[gnu::always_inline]] inline void put_totals(const Sums (&sums)[4], uint32_t* totals) {
    const auto words = [&sums](size_t k) { return __builtin_bit_cast(Words, sums[k]); };
    const Words all = add_in_lanes(words(0), words(1), words(2), words(3));
    Lookup16::Words lanes[sizeof(Words) / 16], total = {};
    __builtin_memcpy(lanes, &all, sizeof(all));
#pragma GCC unroll 4
    for (const Lookup16::Words& lane : lanes) total += lane;
    __builtin_memcpy(totals, &total, sizeof(total));
}

// Compares four rows at once, which share the loads of the query.
template <class Simd, class Measure>
inline void sum_four_codes(const uint8_t* query, const uint8_t* const* rows, size_t bytes,
                           uint32_t* distances) {
    typename Simd::Sums sums[4] = {Simd::none(), Simd::none(), Simd::none(), Simd::none()};
    for (size_t i = 0; i < bytes; i += Simd::width) {
        const typename Simd::Bytes own = Simd::load(query + i);
#pragma GCC unroll 4
        for (size_t k = 0; k < 4; ++k)
            sums[k] = Measure::template add<Simd>(sums[k], own, Simd::load(rows[k] + i));
    }
    if constexpr (requires { typename Simd::Words; }) {
        put_totals<typename Simd::Words>(sums, distances);
    } else {
#pragma GCC unroll 4
        for (size_t k = 0; k < 4; ++k) distances[k] = Simd::total(sums[k]);
    }
}

// Prefetches at most 512 bytes: the CPU itself prefetches the rest of a longer code.
inline void prefetch_code(const uint8_t* row, size_t bytes) {
    constexpr size_t kBytesMax = 512;
    const size_t end = bytes < kBytesMax ? bytes : kBytesMax;
    for (size_t i = 0; i < end; i += kCodeLineBytes) __builtin_prefetch(row + i);
}

template <class Simd, class Measure>
void score_codes(const uint8_t* query, const uint8_t* const* rows, size_t count, size_t bytes,
                 uint32_t* distances) {
    if (count == 1) {
        distances[0] = sum_codes<Simd, Measure>(query, rows[0], bytes);
        return;
    }
    if (count == 4) return sum_four_codes<Simd, Measure>(query, rows, bytes, distances);
    constexpr size_t kAheadBytes = 4096;  // roughly what a CPU can load at the same time
    const size_t ahead = bytes >= kAheadBytes / 4 ? 4 : kAheadBytes / bytes;
    size_t i = 0, fetched = 4;  // the first are needed at once
    for (; i + 4 <= count; i += 4) {
        for (; fetched < i + 4 + ahead && fetched < count; ++fetched)
            prefetch_code(rows[fetched], bytes);
        sum_four_codes<Simd, Measure>(query, rows + i, bytes, distances + i);
    }
    for (; i < count; ++i) distances[i] = sum_codes<Simd, Measure>(query, rows[i], bytes);
}

}  // namespace
}  // namespace grape::vector::codes

#define GRAPE_CODE_KERNELS(Simd, Lookup)                                                        \
    {                                                                                           \
        {score_codes<Simd, CodeSquares>, score_codes<Simd, CodeDifferences>}, hadamard<Lookup>, \
            {encode_values<Lookup>, entry_query<Lookup>, subtract_floats},                      \
    }
