// Kernels that compare many queries with many rows at once, as a blocked product of matrices. They
// compute no scores: they show which pairs are certainly too far apart to need one.
//
// Each vector is scaled to the length kRoundedLength and rounded to 16-bit integers. So no sum of
// products overflows, and each element is wrong by at most 1/2. Thread-safe: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/vector/distance.h"

namespace grape::vector {

inline constexpr float kRoundedLength = 32000;
// A rounded vector is padded with zeros to a multiple of this.
inline constexpr size_t kRoundedStep = 16;
inline constexpr size_t kTileRows = 4;

// As many queries as ScreenKernels::panel_queries.
struct Panel {
    // The first two elements of each query, then the next two of each, and so on.
    const int16_t* values = nullptr;
    const float* factors = nullptr;
    const float* limits = nullptr;
};

// A multiple of kTileRows.
struct RoundedRows {
    const int16_t* values = nullptr;
    const float* factors = nullptr;
    const float* offsets = nullptr;
    size_t count = 0;
    size_t stride = 0;  // elements from one row to the next
    size_t pairs = 0;   // of elements in a row, without most of the padding
    float slack = 0;
};

// kTileRows rows from `first` on. Bit i of a mask is set if the row passes for query i, which is if
//   row offset - (product + slack) * row factor * query factor <= query limit.
struct Tile {
    size_t first = 0;
    uint32_t masks[kTileRows] = {};
};

struct ScreenKernels {
    size_t panel_queries;
    // Round a vector of f32 and of f16, and return its length. They write only zeros, and return 0,
    // if floats cannot hold the products of such a length precisely.
    float (*round_f32)(const void* vector, size_t dim, int16_t* out);
    float (*round_f16)(const void* vector, size_t dim, int16_t* out);
    // Advances `tile` to the first one in which a pair passes. Returns false if there is none.
    bool (*find_tile)(const Panel& panel, const RoundedRows& rows, Tile& tile);
};

// Null if the build or the CPU does not support the target, and for Target::scalar.
const ScreenKernels* screen_kernels_for(Target target);

}  // namespace grape::vector
