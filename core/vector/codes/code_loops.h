// Loops of the code kernels, written once as templates over a class `Simd` that each target file
// defines:
//   Bytes, Sums, width          register types; number of bytes in a register, a divisor of 64
//   load(from), none()          aligned load; sums of zero
//   add_squares, add_differences(sums, a, b)      bytes are at most kCodeMax
//   join(a, b), total(sums)                       exact unsigned sums
// and for codes packed to bits (packing.h):
//   load_any(from)                 load without alignment
//   field<mask>(bytes, shift)      (byte >> shift) & mask
//   Products, no_products()        sums that can hold eight products for each of their elements
//   add_products(sums, a, b)       a is unsigned, b signed
//   widen(sums, products)          adds them to sums
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/code_distance.h"
#include "core/vector/codes/entry_loops.h"
#include "core/vector/codes/packed_bits.h"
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
    if (i < bytes) {
        even = Measure::template add<Simd>(even, Simd::load(query + i), Simd::load(row + i));
    }
    return Simd::total(Simd::join(even, odd));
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
    constexpr size_t kAheadBytes = 4096;  // roughly what a CPU can load at the same time
    const size_t ahead = bytes >= kAheadBytes / 2 ? 2 : kAheadBytes / bytes;
    for (size_t i = 0; i < ahead && i < count; ++i) prefetch_code(rows[i], bytes);
    for (size_t i = 0; i < count; ++i) {
        if (i + ahead < count) prefetch_code(rows[i + ahead], bytes);
        distances[i] = sum_codes<Simd, Measure>(query, rows[i], bytes);
    }
}

// A target may replace the kernel.
template <class Simd, class Measure>
constexpr CodeDistances kCodeKernel = score_codes<Simd, Measure>;

// The sum of field * query byte over all fields of `bits` bits in `bytes` bytes.
template <class Simd, int bits>
inline uint32_t sum_fields(const uint8_t* query, const uint8_t* row, size_t bytes) {
    const size_t apart = (bytes + kCodeLineBytes - 1) / kCodeLineBytes * kCodeLineBytes;
    typename Simd::Sums sums = Simd::none();
    for (size_t i = 0; i < bytes; i += Simd::width) {
        const typename Simd::Bytes fields = Simd::load_any(row + i);
        const uint8_t* part = query + i;
        typename Simd::Products products = Simd::no_products();
        for (int shift = 0; shift < 8; shift += bits, part += apart) {
            products = Simd::add_products(
                products, Simd::template field<(1 << bits) - 1>(fields, shift), Simd::load(part));
        }
        sums = Simd::widen(sums, products);
    }
    return Simd::total(sums);
}

template <class Simd, int bits>
struct BitsSum {
    static uint32_t of(const BitsQuery& facts, const uint8_t* query, const uint8_t* row) {
        return sum_fields<Simd, bits>(query, row, facts.first_bytes);
    }
};
// 1.5 bits per dimension.
template <class Simd>
struct BitsSum<Simd, 0> {
    static uint32_t of(const BitsQuery& facts, const uint8_t* query, const uint8_t* row) {
        const size_t lines = (facts.first_bytes + kCodeLineBytes - 1) / kCodeLineBytes;
        return sum_fields<Simd, 2>(query, row, facts.first_bytes) +
               sum_fields<Simd, 1>(query + 4 * lines * kCodeLineBytes, row + facts.first_bytes,
                                   facts.second_bytes);
    }
};
// Half a bit per dimension.
template <class Simd>
struct BitsSum<Simd, -1> {
    static uint32_t of(const BitsQuery& facts, const uint8_t* query, const uint8_t* row) {
        const size_t apart =
            (facts.first_bytes + kCodeLineBytes - 1) / kCodeLineBytes * kCodeLineBytes;
        typename Simd::Sums sums = Simd::none();
        for (size_t i = 0; i < facts.first_bytes; i += Simd::width) {
            const typename Simd::Bytes bytes = Simd::load_any(row + i);
            const auto bit = [bytes](int k) { return Simd::template field<1>(bytes, k % 8); };
            const uint8_t* part = query + i;
            typename Simd::Products stored = Simd::no_products(), parities = stored;
#pragma GCC unroll 8
            for (int k = 0; k < 8; ++k, part += apart) {
                stored = Simd::add_products(stored, bit(k), Simd::load(part));
                parities = Simd::add_products(parities, bit(k) ^ bit(k + 1) ^ bit(k + 3),
                                              Simd::load(part + 8 * apart));
            }
            sums = Simd::widen(Simd::widen(sums, stored), parities);
        }
        return Simd::total(sums);
    }
};

template <class Simd, int bits>
void score_bits(const uint8_t* query, const uint8_t* const* rows, size_t count, size_t bytes,
                uint32_t* distances) {
    BitsQuery facts;
    __builtin_memcpy(&facts, query, sizeof(facts));
    constexpr float kMost = 1073741760.0F;  // the largest float below 2^30, see CandidatePool
    // Codes are not aligned, and the last load ends beyond one.
    const size_t loaded =
        (bytes - sizeof(BitsHeader) + Simd::width - 1) / Simd::width * Simd::width;
    for (size_t i = 0; i < count; ++i) {
        prefetch_code(rows[i], sizeof(BitsHeader) + loaded);
        __builtin_prefetch(rows[i] + sizeof(BitsHeader) + loaded - 1);
    }
    for (size_t i = 0; i < count; ++i) {
        BitsHeader code;
        __builtin_memcpy(&code, rows[i], sizeof(code));
        const auto sum = static_cast<int32_t>(
            BitsSum<Simd, bits>::of(facts, query + kCodeLineBytes, rows[i] + sizeof(code)));
        const float product = facts.per_product * static_cast<float>(sum) - facts.shift;
        const float distance = facts.base + code.squares - code.factor * product;
        // A damaged file may contain any number, even NaN.
        const float positive = distance > 0.0F ? distance : 0.0F;
        distances[i] = static_cast<uint32_t>(positive < kMost ? positive : kMost);
    }
}

}  // namespace
}  // namespace grape::vector::codes

#define GRAPE_CODE_KERNELS(Simd, Lookup)                                                         \
    {                                                                                            \
        {kCodeKernel<Simd, CodeSquares>, kCodeKernel<Simd, CodeDifferences>},                    \
            {score_bits<Simd, 1>, score_bits<Simd, 0>, score_bits<Simd, 2>, score_bits<Simd, 4>, \
             score_bits<Simd, -1>},                                                              \
            hadamard<Lookup>,                                                                    \
            {encode_values<Lookup>, make_tables<Lookup>, scale_to_tables<Lookup>,                \
             subtract_floats},                                                                   \
            {compare_batch<Lookup, 1>, compare_batch<Lookup, 2>},                                \
    }
