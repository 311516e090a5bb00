// The class `Lookup` of each target, over which the kernels that use tables are templates:
//   width                   number of bytes in a register: 16, 32 or 64
//   Bytes, Pairs            a register with numbers of 8 and 16 bits
//   Words, Ints, Floats     a register with numbers of 32 bits
//   repeat(from, out)       fills a register with the same 16 bytes
//   look_up(table, index)   replaces each byte of `index`, which is less than 16, by that byte of
//                           the table
//   Products                a register with sums of at least 16 bits
//   add_products(sums, a, b)   adds the products of the bytes to sums in the same 16 bytes, at most
//                           two to a sum of 16 bits; `a` is less than 16, and `b` is signed
//   widen(sums)             adds neighbouring sums to give Ints
//   smaller, larger, add_odd   optional replacements for the plain code
//   join(lanes, out)        fills a register with 16 bytes from each of these addresses
//   signs(ints)             a bit for each negative number
//   Narrow                  with a width of 64: the class with 32
//   OneBit                  optional: a replacement for BitSums, the only user of look_up()
// All other operations use the vector types of the compiler, which knows the instructions of each
// target.
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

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
    static void repeat(const uint8_t* from, Bytes& out) {
        __builtin_memcpy(&out, from, sizeof(out));
    }
    static void join(const uint8_t* const* lanes, Bytes& out) { repeat(lanes[0], out); }
    static uint32_t signs(const Ints& all) {
        const Ints bits = all >> 31 & Ints{1, 2, 4, 8};
        return static_cast<uint32_t>(bits[0] | bits[1] | bits[2] | bits[3]);
    }
};

template <size_t half, class Numbers, size_t... place>
[[gnu::always_inline]] inline Numbers zip(const Numbers& a, const Numbers& b,
                                          std::index_sequence<place...> /*places*/) {
    constexpr size_t kLane = 16 / sizeof(a[0]), kAll = sizeof...(place);
    return __builtin_shufflevector(
        a, b, (place / kLane * kLane + (half * kLane + place % kLane) / 2 + place % 2 * kAll)...);
}
// In each lane of 16 bytes: the numbers in one half of `a`, in turns with those of `b`.
template <size_t half, class Numbers>
[[gnu::always_inline]] inline Numbers zip(const Numbers& a, const Numbers& b) {
    return zip<half>(a, b, std::make_index_sequence<sizeof(a) / sizeof(a[0])>());
}

// In each lane of 16 bytes: the sum of the four numbers of `a`, then those of the others.
template <class Numbers>
[[gnu::always_inline]] inline Numbers add_in_lanes(const Numbers& a, const Numbers& b,
                                                   const Numbers& c, const Numbers& d) {
    const Numbers ac = zip<0>(a, c) + zip<1>(a, c), bd = zip<0>(b, d) + zip<1>(b, d);
    return zip<0>(ac, bd) + zip<1>(ac, bd);
}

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

}  // namespace
}  // namespace grape::vector::codes
