// Estimates how near the entries of cells (core/index/cells), or the sketches of a graph, are to a
// query. An entry is one stretch of bytes, so a search can compare any selection of entries:
//
//   code      a field of 1, 2 or 4 bits for each dimension, the first in the lowest bits
//   numbers   a and b, each as the upper half of an f32
//
// The *level* of a field is its distance from the middle of its range. With these levels l, the
// least value of an entry for a query v is
//
//   base + per_a * a + b * (l * v + margin)
//
// Invariant: an estimate is the same on every CPU.
// Thread-safe: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

namespace grape::vector::codes {

inline constexpr uint32_t kBatchEntries = 64;
// A kernel reads codes in steps of this many bytes, so these bytes must follow each entry.
inline constexpr size_t kEntryStepBytes = 16;

// The size of the fields of a code, and what follows from it for normally distributed values of
// variance 1.
struct FieldFacts {
    float level_distance;  // the one that gives the smallest error
    float level_squares;   // the mean square of a level
    float share;           // of the variance, which the levels explain
    int32_t value_max;     // the values of a query are rounded to whole numbers up to this one
};
inline constexpr FieldFacts kFieldFacts[] = {
    {1.596F, 0.25F, 0.64F, 15}, {0.9957F, 0.89F, 0.88F, 31}, {0.3352F, 8.8F, 0.988F, 31}};
[[gnu::always_inline]] constexpr FieldFacts field_facts(uint32_t bits) {
    return kFieldFacts[bits / 2];
}

// An even number.
[[gnu::always_inline]] constexpr uint32_t entry_code_bytes(uint32_t dims, uint32_t bits) {
    return (dims * bits + 15) / 16 * 2;
}
// The room for the tables of a query.
constexpr size_t table_bytes(uint32_t dims, uint32_t bits) {
    const size_t steps = (entry_code_bytes(dims, bits) + kEntryStepBytes - 1) / kEntryStepBytes;
    return steps * kEntryStepBytes * (bits == 1 ? 32 : 8 / bits);
}

// Writes the code of `fields`, which has a byte for each dimension, and zeros up to a multiple of
// 16.
void put_fields(const uint8_t* fields, uint32_t dims, uint32_t bits, uint8_t* code);

// The arrays have spare places, so that a caller can fill them in steps of eight.
struct EntryBatch {
    static constexpr size_t places = kBatchEntries + 8;
    const uint8_t* entries[places];
    float bases[places], margins[places];
};

// Entries that lie apart: each at `first` plus its number times `bytes`.
struct ScatteredEntries {
    const uint8_t* first = nullptr;
    size_t bytes = 0;
    const uint32_t* numbers = nullptr;
    uint32_t count = 0;

    [[gnu::always_inline]] const uint8_t* operator[](size_t index) const {
        return first + numbers[index] * bytes;
    }
};

struct EntryScan {
    // The first entries of the batch. A kernel may read all up to the next multiple of 32.
    uint32_t count = 0;
    float bound = 0;
    // The kernel prefetches as many bytes from here on as its entries have, unless this is null.
    const uint8_t* ahead = nullptr;
    // It also prefetches up to two lines of each of these, a few at a time: a CPU stalls if it is
    // asked for many at once.
    ScatteredEntries scattered = {};
};

// Made by SearchKernels::entry_query.
struct EntryQuery {
    // Writes the least value of each entry, and returns a bit mask of those that are not above the
    // bound.
    uint64_t (*compare)(const EntryQuery& query, const EntryBatch& batch, const EntryScan& scan,
                        float* least) = nullptr;
    const uint8_t* tables = nullptr;
    uint32_t code_bytes = 0;
    float step = 0;  // to whose multiples the values of the query were rounded
    float per_a = 1;
    float per_sum = 0, shift = 0;  // l * v = per_sum * the sum from the tables - shift
};

}  // namespace grape::vector::codes
