// The kernels in neighbours.h, written once as templates over a class `Lookup` of each target:
//   width                   number of bytes in a register: 16, 32 or 64
//   Bytes, Pairs            a register with numbers of 8 and 16 bits
//   Words, Ints, Floats     a register with numbers of 32 bits
//   repeat(from, out)       fills a register with the same 16 bytes
//   look_up(table, index)   replaces each byte of `index`, which is less than 16, by that byte of
//   the table
//   Doubles                 a register with numbers of 64 bits
//   move_up(low, high, one, two)   `high`, moved up by one and two places, after the end of `low`
//   smaller, larger, add_odd   optional replacements for the plain code
//   join(lanes, out)        fills a register with 16 bytes from each of these addresses
//   signs(ints)             a bit for each negative number
//   Narrow                  with a width of 64: the class with 32
// All other operations use the vector types of the compiler, which knows the instructions of each
// target.
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/neighbours.h"

namespace grape::vector::codes {
namespace {

// The part of `Lookup` that all targets with registers of 16 bytes share.
struct Lookup16 {
    static constexpr size_t width = 16;
    using Bytes = uint8_t __attribute__((vector_size(16)));
    using Pairs = uint16_t __attribute__((vector_size(16)));
    using Words = uint32_t __attribute__((vector_size(16)));
    using Ints = int32_t __attribute__((vector_size(16)));
    using Floats = float __attribute__((vector_size(16)));
    using Doubles = double __attribute__((vector_size(16)));
    static void move_up(const Doubles& low, const Doubles& high, Doubles& one, Doubles& two) {
        one = Doubles{low[1], high[0]};
        two = low;
    }
    static void repeat(const uint8_t* from, Bytes& out) {
        __builtin_memcpy(&out, from, sizeof(out));
    }
    static void join(const uint8_t* const* lanes, Bytes& out) { repeat(lanes[0], out); }
    static uint32_t signs(const Ints& all) {
        const Ints bits = all >> 31 & Ints{1, 2, 4, 8};
        return static_cast<uint32_t>(bits[0] | bits[1] | bits[2] | bits[3]);
    }
};

// Return `b` if `a` is NaN. Only on x86 does the compiler find the instructions by itself.
template <class Lookup, class Numbers>
[[gnu::always_inline]] inline Numbers smaller(const Numbers& a, const Numbers& b) {
    if constexpr (requires { Lookup::smaller(a, b); }) return Lookup::smaller(a, b);
    return a < b ? a : b;
}
template <class Lookup, class Numbers>
[[gnu::always_inline]] inline Numbers larger(const Numbers& a, const Numbers& b) {
    if constexpr (requires { Lookup::larger(a, b); }) return Lookup::larger(a, b);
    return a > b ? a : b;
}

// The sums of table entries of all neighbours, in their order.
template <class Lookup>
struct NeighbourSums {
    static constexpr size_t parts = kNeighbourCount / Lookup::width;
    typename Lookup::Words of[4 * parts];
};

// Sums of this many groups fit into 16 bits. Even, like the number of all groups.
constexpr uint32_t kGroupsMax = 65535 / (4 * kNeighbourOffset) / 2 * 2;

template <class Lookup, int bits>
[[gnu::always_inline]] inline void sum_groups(const uint8_t* tables, const uint8_t* codes,
                                              const uint8_t* ahead, uint32_t groups,
                                              NeighbourSums<Lookup>& sums) {
    constexpr size_t width = Lookup::width, parts = NeighbourSums<Lookup>::parts;
    using Bytes = typename Lookup::Bytes;
    using Pairs = typename Lookup::Pairs;
    using Words = typename Lookup::Words;
    // `odd` has the sums of bytes 1, 3, 5 ..., and `both` these, times 256, plus the others.
    Pairs both[bits][parts] = {}, odd[bits][parts] = {};
    const auto add_group = [&] {
        Bytes low, high;
        Lookup::repeat(tables, low);
        Lookup::repeat(tables + 16, high);
        tables += 32;
        for (int bit = 0; bit < bits; ++bit) {
            for (size_t part = 0; part < parts; ++part, codes += width) {
                Bytes code, first, second;
                __builtin_memcpy(&code, codes, width);
                Lookup::look_up(low, code & 15, first);
                Lookup::look_up(high, code >> 4, second);
                const Pairs sum = __builtin_bit_cast(Pairs, first + second);
                both[bit][part] += sum;
                if constexpr (requires { Lookup::add_odd(sum, sum); }) {
                    odd[bit][part] = Lookup::add_odd(odd[bit][part], sum);
                } else {
                    odd[bit][part] += sum >> 8;
                }
            }
        }
    };
    const uint8_t* const end = tables + size_t{32} * groups;
    while (tables < end) {
        for (int line = 0; line < bits; ++line, ahead += kCodeLineBytes) __builtin_prefetch(ahead);
        add_group();
        add_group();
    }
    for (size_t part = 0; part < parts; ++part) {
        Words first = {}, second = {}, third = {}, fourth = {};  // by byte within a word
        for (int bit = 0; bit < bits; ++bit) {
            const auto odds = __builtin_bit_cast(Words, odd[bit][part]);
            const auto evens = __builtin_bit_cast(Words, both[bit][part] - (odd[bit][part] << 8));
            first += (evens & 0xFFFF) << bit;
            second += (odds & 0xFFFF) << bit;
            third += (evens >> 16) << bit;
            fourth += (odds >> 16) << bit;
        }
        sums.of[part] = first;
        sums.of[parts + part] = second;
        sums.of[2 * parts + part] = third;
        sums.of[3 * parts + part] = fourth;
    }
}

// Computes the estimates of as many neighbours as fit into a register, from their sums of table
// entries.
template <class Lookup, class Words = typename Lookup::Words, class Ints = typename Lookup::Ints>
[[gnu::always_inline]] inline Ints estimates_of(const NeighbourQuery& facts, const uint8_t* numbers,
                                                uint32_t distance, const Words& sums) {
    using Floats = typename Lookup::Floats;
    constexpr auto kMost = __builtin_bit_cast(int32_t, float{kNeighbourEstimateMax});
    // Converts the f16 in the upper half of each word. Exact, because stored numbers are not
    // denormal. Infinity and NaN, which only a damaged file contains, become large numbers.
    const auto widen = [](const Words& words) {
        const Ints moved = __builtin_bit_cast(Ints, words) >> 3 & ~0x70001FFF;
        return __builtin_bit_cast(Floats, moved) * 0x1p112F;
    };
    Words a_and_b;
    __builtin_memcpy(&a_and_b, numbers, sizeof(a_and_b));
    const Floats product =
        __builtin_convertvector(__builtin_bit_cast(Ints, sums), Floats) * facts.per_product -
        facts.shift;
    const Floats estimate = widen(a_and_b << 16) * facts.a_unit + widen(a_and_b) * product +
                            static_cast<float>(distance);
    // The bits of floats have the same order as their values, unless both are negative.
    const Ints limited =
        smaller<Lookup>(larger<Lookup>(__builtin_bit_cast(Ints, estimate), Ints{}), Ints{} + kMost);
    return __builtin_convertvector(__builtin_bit_cast(Floats, limited), Ints);
}

template <class Lookup>
[[gnu::always_inline]] inline uint32_t finish_neighbours(const NeighbourQuery& facts,
                                                         const uint8_t* numbers, uint32_t distance,
                                                         uint32_t bound,
                                                         const NeighbourSums<Lookup>& sums,
                                                         uint32_t* distances) {
    using Words = typename Lookup::Words;
    constexpr uint32_t kAtOnce = Lookup::width / 4;
    const auto limit = static_cast<int32_t>(bound < INT32_MAX ? bound : INT32_MAX);
    Words bit = {}, near = {};
    for (uint32_t i = 0; i < kAtOnce; ++i) bit[i] = 1u << i;
    for (uint32_t i = 0; i < kNeighbourCount; i += kAtOnce, bit <<= kAtOnce) {
        const auto out =
            estimates_of<Lookup>(facts, numbers + 4 * i, distance, sums.of[i / kAtOnce]);
        __builtin_memcpy(distances + i, &out, sizeof(out));
        near |= __builtin_bit_cast(Words, out < limit) & bit;
    }
    uint32_t all = 0;
    for (uint32_t i = 0; i < kAtOnce; ++i) all |= near[i];
    return all;
}

template <class Lookup, int bits>
uint32_t score_neighbours(const uint8_t* query, const uint8_t* codes, const uint8_t* ahead,
                          uint32_t distance, uint32_t bound, uint32_t* distances) {
    constexpr size_t kGroupBytes = kNeighbourCount * bits;
    NeighbourQuery facts;
    __builtin_memcpy(&facts, query, sizeof(facts));
    const uint8_t* const tables = query + kCodeLineBytes;
    NeighbourSums<Lookup> sums, more;
    uint32_t done = facts.groups % kGroupsMax;
    sum_groups<Lookup, bits>(tables, codes, ahead, done, sums);
    for (; done < facts.groups; done += kGroupsMax) {
        sum_groups<Lookup, bits>(tables + 32 * done, codes + kGroupBytes * done,
                                 ahead + kGroupBytes * done, kGroupsMax, more);
        for (size_t i = 0; i < 4 * sums.parts; ++i) sums.of[i] += more.of[i];
    }
    return finish_neighbours(facts, codes + kGroupBytes * done, distance, bound, sums, distances);
}

// A target may replace the kernel.
template <class Lookup, int bits>
constexpr NeighbourDistances kNeighbourKernel = score_neighbours<Lookup, bits>;

}  // namespace
}  // namespace grape::vector::codes
