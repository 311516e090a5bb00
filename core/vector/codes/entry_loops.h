// The kernel of entries.h, as a template over the class `Lookup` of each target
// (lookup.h). A table look-up needs the same byte of 16 codes in each lane of a register,
// so the kernel transposes 16 bytes of these codes at a time.
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include <utility>

#include "core/vector/codes/code_distance.h"
#include "core/vector/codes/lookup.h"

namespace grape::vector::codes {
namespace {

// In each lane of 16 bytes: eight bytes of `a` from `first` on, in turns with those of `b`.
template <size_t first, class Bytes, size_t... place>
[[gnu::always_inline]] inline Bytes zip(const Bytes& a, const Bytes& b,
                                        std::index_sequence<place...> /*places*/) {
    return __builtin_shufflevector(
        a, b, (place / 16 * 16 + first + place % 16 / 2 + place % 2 * sizeof(Bytes))...);
}

// Moves one bit of the number of a register into the number of a byte.
template <class Bytes>
[[gnu::always_inline]] inline void zip_all(Bytes (&rows)[8]) {
    constexpr auto places = std::make_index_sequence<sizeof(Bytes)>();
    Bytes next[8];
#pragma GCC unroll 4
    for (size_t i = 0; i < 4; ++i) {
        next[2 * i] = zip<0>(rows[i], rows[i + 4], places);
        next[2 * i + 1] = zip<8>(rows[i], rows[i + 4], places);
    }
#pragma GCC unroll 8
    for (size_t i = 0; i < 8; ++i) rows[i] = next[i];
}

// The sums of table entries for as many codes as a register has bytes.
template <class Lookup, int bits>
class EntrySums {
    using Bytes = typename Lookup::Bytes;
    using Pairs = typename Lookup::Pairs;
    using Words = typename Lookup::Words;
    static constexpr size_t width = Lookup::width;

  public:
    // Adds the 16 bytes from `at` on of each code.
    [[gnu::always_inline]] void add(const uint8_t* const* entries, size_t at,
                                    const uint8_t* tables) {
        constexpr auto places = std::make_index_sequence<width>();
        // In this order, move_to() need not sort the sums.
        const auto load = [entries, at](size_t byte) {
            const uint8_t* lanes[width / 16];
#pragma GCC unroll 4
            for (size_t lane = 0; lane < width / 16; ++lane)
                lanes[lane] = entries[byte % 4 * (width / 4) + lane * 4 + byte / 4] + at;
            Bytes joined;
            Lookup::join(lanes, joined);
            return joined;
        };
        Bytes low[8], high[8];
#pragma GCC unroll 8
        for (size_t i = 0; i < 8; ++i) {
            const Bytes a = load(i), b = load(i + 8);
            low[i] = zip<0>(a, b, places);
            high[i] = zip<8>(a, b, places);
        }
        add_half(low, tables);
        add_half(high, tables + size_t{32} * 8 / bits);
    }
    // Adds the sums to those of the codes in their order, and begins again.
    [[gnu::always_inline]] void move_to(Words (&sums)[4]) {
        for (int bit = 0; bit < bits; ++bit) {
            const auto odds = __builtin_bit_cast(Words, odd_[bit]);
            const auto evens = __builtin_bit_cast(Words, both_[bit] - (odd_[bit] << 8));
            sums[0] += (evens & 0xFFFF) << bit;
            sums[1] += (odds & 0xFFFF) << bit;
            sums[2] += (evens >> 16) << bit;
            sums[3] += (odds >> 16) << bit;
            both_[bit] = odd_[bit] = Pairs{};
        }
    }

  private:
    [[gnu::always_inline]] void add_half(Bytes (&rows)[8], const uint8_t* tables) {
        zip_all(rows);
        zip_all(rows);
        zip_all(rows);
#pragma GCC unroll 8
        for (size_t i = 0; i < 8; ++i) {
            Bytes low, high, first, second;
            Lookup::repeat(tables + i / bits * 32, low);
            Lookup::repeat(tables + i / bits * 32 + 16, high);
            Lookup::look_up(low, rows[i] & 15, first);
            Lookup::look_up(high, rows[i] >> 4, second);
            const Pairs sum = __builtin_bit_cast(Pairs, first + second);
            both_[i % bits] += sum;
            if constexpr (requires { Lookup::add_odd(sum, sum); }) {
                odd_[i % bits] = Lookup::add_odd(odd_[i % bits], sum);
            } else {
                odd_[i % bits] += sum >> 8;
            }
        }
    }

    // `odd_` has the sums of bytes 1, 3, 5 ..., and `both_` these, times 256, plus the others.
    Pairs both_[bits] = {}, odd_[bits] = {};
};

// Prefetches the first `count` of the entries, and removes them.
[[gnu::always_inline]] inline void prefetch_some(ScatteredEntries& entries, uint32_t count) {
    count = count < entries.count ? count : entries.count;
    for (size_t at = 0; count != 0 && at < entries.bytes; at += kCodeLineBytes) {
        for (uint32_t i = 0; i < count; ++i)
            __builtin_prefetch(entries.first + at + entries.numbers[i] * entries.bytes);
    }
    entries.numbers += count;
    entries.count -= count;
}

// Compares as many entries from `first` on as a register has bytes.
template <class Lookup, int bits>
[[gnu::always_inline]] inline uint64_t compare_part(const EntryQuery& query,
                                                    const EntryBatch& batch, const EntryScan& scan,
                                                    size_t first, float* least) {
    using Words = typename Lookup::Words;
    using Floats = typename Lookup::Floats;
    constexpr size_t width = Lookup::width, kAtOnce = width / 4;
    // The sums of so many bytes of a code fit into 16 bits.
    constexpr size_t kBytesMax = 65535 / (4 * kTableOffset) / kEntryStepBytes * kEntryStepBytes;
    const uint8_t* const* const entries = batch.entries + first;
    const size_t code_bytes = query.code_bytes;
    ScatteredEntries scattered = first == 0 ? scan.scattered : ScatteredEntries();
    const auto per_step = static_cast<uint32_t>(
        scattered.count == 0
            ? 0
            : scattered.count / uint32_t((code_bytes - 1) / kEntryStepBytes + 2) + 1);
    prefetch_some(scattered, per_step);
    uint32_t numbers[width];
#pragma GCC unroll 16
    for (size_t i = 0; i < width; ++i) {
        uint32_t both = 0;
        __builtin_memcpy(&both, entries[i] + code_bytes, sizeof(both));
        __asm__("" : "+r"(both));  // the vector units have enough to do
        numbers[i] = both;
    }
    size_t fetched = first * (code_bytes + 4);
    const auto prefetch = [&fetched, ahead = scan.ahead](size_t bytes) {
#pragma GCC unroll 16
        for (size_t done = 0; ahead != nullptr && done < bytes; done += kCodeLineBytes)
            __builtin_prefetch(ahead + fetched + done);
        fetched += bytes;
    };
    Words sums[4] = {};
    EntrySums<Lookup, bits> short_sums;
    for (size_t at = 0; at < code_bytes;) {
        const size_t end = at + kBytesMax < code_bytes ? at + kBytesMax : code_bytes;
        for (; at < end; at += kEntryStepBytes) {
            prefetch(width * kEntryStepBytes);
            short_sums.add(entries, at, query.tables + at * 32 / bits);
            prefetch_some(scattered, per_step);
        }
        short_sums.move_to(sums);
    }
    prefetch(width * 4);
    uint64_t near = 0;
#pragma GCC unroll 4
    for (size_t part = 0; part < 4; ++part) {
        Words both;
        Floats bases, margins;
        __builtin_memcpy(&both, numbers + part * kAtOnce, width);
        __builtin_memcpy(&bases, batch.bases + first + part * kAtOnce, width);
        __builtin_memcpy(&margins, batch.margins + first + part * kAtOnce, width);
        const Floats sum =
            __builtin_convertvector(__builtin_bit_cast(typename Lookup::Ints, sums[part]), Floats);
        const Floats values = (bases + __builtin_bit_cast(Floats, both << 16) * query.per_a) +
                              __builtin_bit_cast(Floats, both & 0xFFFF0000) *
                                  (sum * query.per_sum + (margins - query.shift));
        __builtin_memcpy(least + first + part * kAtOnce, &values, width);
        near |= uint64_t{Lookup::signs(~(values > scan.bound))} << part * kAtOnce;
    }
    return near << first;
}

template <class Lookup, int bits>
uint64_t compare_batch(const EntryQuery& query, const EntryBatch& batch, const EntryScan& scan,
                       float* least) {
    if constexpr (Lookup::width > 32) {
        if (scan.count <= 32)
            return compare_batch<typename Lookup::Narrow, bits>(query, batch, scan, least);
    }
    uint64_t near = 0;
    for (size_t first = 0; first < scan.count; first += Lookup::width)
        near |= compare_part<Lookup, bits>(query, batch, scan, first, least);
    return scan.count < kBatchEntries ? near & ((uint64_t{1} << scan.count) - 1) : near;
}

}  // namespace
}  // namespace grape::vector::codes
