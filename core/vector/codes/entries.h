// Estimates how near the entries of cells (core/index/cells), or the sketches of a graph, are to a
// query. An entry is one stretch of bytes, so a search can compare any selection of entries:
//
//   code      a byte for each group of 8 dimensions and each bit of a field, the lowest bit first
//   numbers   a and b, each as the upper half of an f32
//
// A field of 1 or 2 bits stands for a level between -1.5 and 1.5. With these levels l, the least
// value of an entry for a query v is
//
//   base + per_a * a + b * (l * v + margin)
//
// The product comes from two tables of 16 bytes for each group, which SearchKernels makes of v.
// Byte i of a table is the sum of the four rounded values whose bit is set in i, plus kTableOffset.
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

inline constexpr int kTableValueMax = 15, kTableOffset = 4 * kTableValueMax;
// With 2 bits, this distance between levels gives the smallest error for normally distributed
// values of variance 1.
inline constexpr float kLevelDistance = 0.9957F;

// The number of the groups is even.
constexpr uint32_t field_groups(uint32_t dims) {
    return (dims + 15) / 16 * 2;
}
// The bytes of the tables of a query, including the zeros that follow.
constexpr size_t table_bytes(uint32_t dims) {
    return 32 * (field_groups(dims) + kEntryStepBytes);
}

// Writes the code of `fields`, which has a byte for each dimension of all groups.
void put_fields(const uint8_t* fields, uint32_t dims, uint32_t bits, uint8_t* code);

struct EntryQuery {
    // Aligned to 16 bytes. Zeros must follow for the groups that fill the last step.
    const uint8_t* tables = nullptr;
    uint32_t code_bytes = 0;
    float per_a = 1;
    float per_sum = 0, shift = 0;  // l * v = per_sum * sum of table entries - shift

    // The tables have values in multiples of `step`, and `sum` is that of these multiples.
    void use_tables(const uint8_t* own, uint32_t dims, uint32_t bits, float step, int32_t sum) {
        const double offsets = 2.0 * kTableOffset * field_groups(dims);
        tables = own;
        code_bytes = field_groups(dims) * bits;
        per_sum = step;
        shift = static_cast<float>(double{step} * ((1 << bits) - 1) * (sum / 2.0 + offsets));
    }
};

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
};

struct EntryScan {
    // The first entries of the batch. A kernel may read all up to the next multiple of 32.
    uint32_t count = 0;
    float bound = 0;
    // The kernel prefetches as many bytes from here on as its entries have, unless this is null.
    const uint8_t* ahead = nullptr;
    // It also prefetches these, a few at a time: a CPU stalls if it is asked for many at once.
    ScatteredEntries scattered = {};
};

// Writes the least value of each entry, and returns a bit mask of those that are not above the
// bound.
using CompareEntries = uint64_t (*)(const EntryQuery& query, const EntryBatch& batch,
                                    const EntryScan& scan, float* least);

// The fastest kernel that this CPU supports. `bits` is 1 or 2.
CompareEntries compare_entries(uint32_t bits);

}  // namespace grape::vector::codes
