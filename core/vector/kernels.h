// Kernel tables of the CPU targets, internal to core/vector. Constant data.
//
// Each distance_<target>.cc is compiled with the flags of its target and defines one table.
// Invariant: such a file defines nothing else with external linkage. Otherwise the linker could use
// its copy of an inline function everywhere, and the library would crash on CPUs without the
// target's instructions.
#pragma once

#include "core/vector/distance.h"
#include "core/vector/screen.h"

namespace grape::vector {

inline constexpr int kDatatypeCount = 4;
inline constexpr int kDistanceCount = 5;

struct KernelTable {
    // The rows are f32, f16, u8 and i8; the column is distance - 1. Floats have no Hamming
    // distance.
    ScoreBlock scores[kDatatypeCount][kDistanceCount];
    const ScreenKernels* screen;
};

// Outside this range, the squares of a Euclidean distance overflow, or lose digits as floats.
inline constexpr float kEuclidMin = 0x1p-50f, kEuclidMax = 0x1p63f;
// Computes such a distance with doubles. The row has floats of `element_bytes`.
float wide_euclid(const uint8_t* query, const uint8_t* row, size_t element_bytes, size_t dim);

extern const KernelTable scalar_kernels;
extern const KernelTable sse41_kernels;
extern const KernelTable avx2_kernels;
extern const KernelTable avx512_kernels;
extern const KernelTable neon_kernels;

}  // namespace grape::vector
