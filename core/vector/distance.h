// Kernels that compute the scores the library returns.
// Invariant: a score has the same bits on every CPU.
//
// For f32 and f16, every kernel sums in 32 virtual lanes (element i belongs to lane i mod 32) with
// separate multiplications and additions (no FMA), then adds the lanes in halves: 16, 8, 4, 2, 1.
// Cosine is a dot product, because vectors are normalised when they are stored. It is limited to
// the range from -1 to 1, which rounding can exceed. For u8 and i8, all
// sums are integers, and cosine divides the dot product by the square root of the product of both
// squared lengths. Huge and tiny Euclidean distances are computed again with doubles.
//
// A kernel scores one query against `count` rows that start `stride_bytes` apart. The query has the
// element type of the rows, except that it is f32 for f16 and packed rows. Packed rows are scored
// like the floats that they decode to. Thread-safe: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/vector/datatype.h"

namespace grape::vector {

using ScoreBlock = void (*)(const void* query, const void* rows, size_t stride_bytes, size_t count,
                            size_t dim, float* scores);

enum class Target : uint8_t { scalar, sse41, avx2, avx512, neon };

// The fastest kernel that this CPU supports.
ScoreBlock score_block(Datatype type, Distance distance);
// The kernel of one target, for tests and benchmarks. Null if the build or the CPU does not support
// the target, or if the type is packed.
ScoreBlock score_block_for(Target target, Datatype type, Distance distance);
Target best_target();
const char* target_name(Target target);

}  // namespace grape::vector
