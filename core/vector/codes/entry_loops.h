// The kernels of entries.h, as templates over the class `Lookup` of each target (lookup.h), and
// over the class `Sums` for each size of fields (bit_sums.h, field_sums.h).
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/bit_sums.h"
#include "core/vector/codes/code_distance.h"
#include "core/vector/codes/field_sums.h"

namespace grape::vector::codes {
namespace {

// What an EntryScan has still to prefetch.
class Prefetches {
  public:
    [[gnu::always_inline]] explicit Prefetches(const EntryScan& scan)
        : next_(scan.ahead), end_(scan.ahead), scattered_(scan.scattered) {}

    [[gnu::always_inline]] void add_bytes(size_t bytes) {
        if (next_ == nullptr) return;
#pragma GCC unroll 2
        for (end_ += bytes; next_ < end_; next_ += kCodeLineBytes) __builtin_prefetch(next_);
    }
    [[gnu::always_inline]] void add_eight_entries() {
        if (scattered_.count < 8) return;
        if (scattered_.bytes > kCodeLineBytes) {
#pragma GCC unroll 8
            for (size_t i = 0; i < 8; ++i) add_entry(i);
        } else {
#pragma GCC unroll 8
            for (size_t i = 0; i < 8; ++i) __builtin_prefetch(scattered_[i]);
        }
        scattered_.numbers += 8;
        scattered_.count -= 8;
    }
    [[gnu::always_inline]] void add_other_entries() {
        for (size_t i = 0; i < scattered_.count; ++i) add_entry(i);
    }

  private:
    [[gnu::always_inline]] void add_entry(size_t index) const {
        __builtin_prefetch(scattered_[index]);
        __builtin_prefetch(scattered_[index] + scattered_.bytes - 1);
    }

    const uint8_t *next_, *end_;
    ScatteredEntries scattered_;
};

template <class Words, size_t... place>
[[gnu::always_inline]] inline Words gather(const uint8_t* const* entries, size_t at,
                                           std::index_sequence<place...> /*places*/) {
    const auto load = [at](const uint8_t* entry) {
        uint32_t word = 0;
        __builtin_memcpy(&word, entry + at, sizeof(word));
        return word;
    };
    return Words{load(entries[place])...};
}

// Compares Sums::entries entries from `first` on.
template <class Lookup, class Sums>
[[gnu::always_inline]] inline uint64_t compare_part(const EntryQuery& query,
                                                    const EntryBatch& batch, size_t first,
                                                    float bound, Prefetches& ahead, float* least) {
    using Floats = typename Lookup::Floats;
    constexpr size_t width = Lookup::width, kAtOnce = width / 4, kParts = Sums::entries / kAtOnce;
    const uint8_t* const* const entries = batch.entries + first;
    const size_t code_bytes = query.code_bytes;
    ahead.add_eight_entries();
    ahead.add_bytes(Sums::entries * (kParts == 1 ? code_bytes + 4 : 4));
    typename Lookup::Ints sums[kParts] = {};
    Sums short_sums;
    size_t at = 0;
    while (true) {
        short_sums.add(entries, at, query.tables + at * Sums::tables_per_byte);
        if (kParts != 1) {
            ahead.add_bytes(Sums::entries * kEntryStepBytes);
            ahead.add_eight_entries();
        }
        at += kEntryStepBytes;
        if (at >= code_bytes) break;
        if (at % Sums::bytes_max == 0) [[unlikely]]
            short_sums.move_to(sums);
    }
    if (width == 64) ahead.add_eight_entries();
    short_sums.move_to(sums);
    uint64_t near = 0;
#pragma GCC unroll 4
    for (size_t part = 0; part < kParts; ++part) {
        const size_t place = first + part * kAtOnce;
        const auto both = gather<typename Lookup::Words>(batch.entries + place, code_bytes,
                                                         std::make_index_sequence<kAtOnce>());
        Floats bases, margins;
        __builtin_memcpy(&bases, batch.bases + place, width);
        __builtin_memcpy(&margins, batch.margins + place, width);
        const Floats sum = __builtin_convertvector(sums[part], Floats);
        const Floats values = (bases + __builtin_bit_cast(Floats, both << 16) * query.per_a) +
                              __builtin_bit_cast(Floats, both & 0xFFFF0000) *
                                  (sum * query.per_sum + (margins - query.shift));
        __builtin_memcpy(least + place, &values, width);
        near |= uint64_t{Lookup::signs(~(values > bound))} << part * kAtOnce;
    }
    return near << first;
}

template <class Lookup, class Sums>
uint64_t compare_batch(const EntryQuery& shared, const EntryBatch& batch, const EntryScan& scan,
                       float* least) {
    const EntryQuery query = shared;  // which `least` cannot alias
    const uint32_t count = scan.count;
    const float bound = scan.bound;
    Prefetches ahead(scan);
    uint64_t near = 0;
    for (size_t first = 0; first < count; first += Sums::entries)
        near |= compare_part<Lookup, Sums>(query, batch, first, bound, ahead, least);
    ahead.add_other_entries();
    return count < kBatchEntries ? near & ((uint64_t{1} << count) - 1) : near;
}

// The value with the greatest magnitude becomes the greatest rounded one.
template <class Lookup, class Sums>
EntryQuery query_with(const float* values, uint32_t dims, uint8_t* tables) {
    constexpr size_t kPart = 256, kPerStep = 8 * kEntryStepBytes / Sums::bits;
    auto most = __builtin_bit_cast(int32_t, 1e-30F);  // bits have the order of the magnitudes
    for (size_t d = 0; d < dims; ++d) {
        const int32_t size = __builtin_bit_cast(int32_t, values[d]) & INT32_MAX;
        most = size > most ? size : most;
    }
    const float per_step = field_facts(Sums::bits).value_max / __builtin_bit_cast(float, most);
    int32_t sum = 0;
    size_t bytes = 0;
    for (size_t first = 0; first < dims; first += kPart) {
        const size_t size = dims - first < kPart ? dims - first : kPart;
        alignas(16) int8_t rounded[kPart] = {};
        for (size_t i = 0; i < size; ++i) {
            // Adding a positive number first makes the conversion round to the nearest integer.
            const int value = static_cast<int>(values[first + i] * per_step + 64.5F) - 64;
            rounded[i] = static_cast<int8_t>(value);
            sum += value;
        }
        for (size_t i = 0; i < size; i += kPerStep, bytes += kEntryStepBytes)
            Sums::put_tables(rounded + i, tables + bytes * Sums::tables_per_byte);
    }
    const float step = 1 / per_step;
    const double middle = ((1 << Sums::bits) - 1) / 2.0;
    const auto offsets = static_cast<double>(Sums::offset_per_byte * bytes);
    return {.compare = compare_batch<Lookup, Sums>,
            .tables = tables,
            .code_bytes = entry_code_bytes(dims, Sums::bits),
            .step = step,
            .per_sum = step / Sums::scale,
            .shift = static_cast<float>(step * (middle * sum + offsets))};
}

template <class Lookup>
EntryQuery entry_query(const float* values, uint32_t dims, uint32_t bits, uint8_t* tables) {
    if (bits == 2) return query_with<Lookup, FieldSums<Lookup, 2>>(values, dims, tables);
    if (bits == 4) return query_with<Lookup, FieldSums<Lookup, 4>>(values, dims, tables);
    if constexpr (requires { typename Lookup::OneBit; }) {
        return query_with<Lookup, typename Lookup::OneBit>(values, dims, tables);
    } else {
        return query_with<Lookup, BitSums<Lookup>>(values, dims, tables);
    }
}

}  // namespace
}  // namespace grape::vector::codes
