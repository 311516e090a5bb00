// Estimates how near the entries of cells (core/index/cells) are to a query. An entry is one
// stretch of bytes, so a search can compare any selection of entries:
//
//   code      a byte for each group of 8 dimensions and each bit of a field, the lowest bit first
//   numbers   a and b, each as the upper half of an f32
//
// With the levels l of its code, the least value of an entry for a query v is
//
//   base + per_a * a + b * (l * v + margin)
//
// The product comes from the tables that SearchKernels::scale_to_tables() makes of v.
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

struct EntryQuery {
    // Aligned to 16 bytes. Zeros must follow for the groups that fill the last step.
    const uint8_t* tables = nullptr;
    uint32_t code_bytes = 0;
    float per_a = 1;
    float per_sum = 0, shift = 0;  // l * v = per_sum * sum of table entries - shift
};

// The arrays have spare places, so that a caller can fill them in steps of eight.
struct EntryBatch {
    static constexpr size_t places = kBatchEntries + 8;
    const uint8_t* entries[places];
    float bases[places], margins[places];
};

struct EntryScan {
    // The first entries of the batch. A kernel may read all up to the next multiple of 32.
    uint32_t count = 0;
    float bound = 0;
    // The kernel prefetches as many bytes from here on as its entries have, unless this is null.
    const uint8_t* ahead = nullptr;
};

// Writes the least value of each entry, and returns a bit mask of those that are not above the
// bound.
using CompareEntries = uint64_t (*)(const EntryQuery& query, const EntryBatch& batch,
                                    const EntryScan& scan, float* least);

// The fastest kernel that this CPU supports. `bits` is 1 or 2.
CompareEntries compare_entries(uint32_t bits);

}  // namespace grape::vector::codes
