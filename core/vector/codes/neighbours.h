// Estimates the distances between a query and the 32 neighbours of a graph node. The node stores
// small codes of its neighbours, so a search reads one stretch of memory instead of 32 vectors.
//
// A neighbour x of the node c is described by the difference x - c of their codes
// (code_distance.h), after a rotation: by one field of 1 or 2 bits for each dimension, which stands
// for a level between -1.5 and 1.5, and by two numbers a and b. For a query q with the rotated code
// v,
//
//   distance(q, x) is about distance(q, c) + a + b * sum(level * v)
//
// The values of v are rounded to 5 bits. A table contains the sums of all combinations of 4 values,
// so that one instruction looks up 16 or 32 of them.
//
// Invariant: an estimate is the same on every CPU.
// Thread-safe: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/vector/codes/code_distance.h"

namespace grape::vector::codes {

inline constexpr uint32_t kNeighbourCount = 32;
// With 2 bits, this distance between levels gives the smallest error for normally distributed
// values of variance 1.
inline constexpr float kNeighbourLevelDistance = 0.9957F;

// The codes of the neighbours consist of groups of 8 dimensions, followed by `a` and `b` of each
// neighbour as two f16. A group has 32 bytes for each bit of a field, the lowest first: one for
// each neighbour. The number of groups is even, so that the size is a multiple of 64.
inline constexpr size_t kNeighbourNumbersBytes = 4 * size_t{kNeighbourCount};
// The byte of a neighbour among the 32. With this order, kernels need not sort their sums.
constexpr size_t neighbour_byte(size_t neighbour) {
    return neighbour % 8 * 4 + neighbour / 8;
}
constexpr uint32_t neighbour_groups(uint32_t dims) {
    return (dims + 15) / 16 * 2;
}
constexpr size_t neighbour_bytes(uint32_t dims, uint32_t bits) {
    return bits == 0
               ? 0
               : size_t{neighbour_groups(dims)} * kNeighbourCount * bits + kNeighbourNumbersBytes;
}

// A query: this header, padded to 64 bytes, and then two tables for each group, with 16 bytes each.
// Byte i of a table is the sum of the values whose bit is set in i, plus kNeighbourOffset.
struct NeighbourQuery {
    float a_unit = 0;  // `a` is stored in this unit
    float per_product = 0,
          shift = 0;  // sum(level * v) = per_product * sum of table entries - shift
    uint32_t groups = 0;
};
inline constexpr int kNeighbourValueMax = 15;
inline constexpr int kNeighbourOffset = 4 * kNeighbourValueMax;
// The largest float below 2^30, see CandidatePool.
inline constexpr uint32_t kNeighbourEstimateMax = (1u << 30) - 64;

// Returns the fastest kernel that this CPU supports. `bits` is 1 or 2. `distance` is the distance
// between the query and the node. The kernel writes an estimate for each neighbour, and returns a
// bit mask of those below `bound`. `query` must be aligned to 64 bytes. Meanwhile, it
// prefetches the codes of another node from `ahead`, which may be equal to `codes`.
NeighbourDistances neighbour_distances(uint32_t bits);

// Returns the fastest kernel that chooses the fields of a neighbour.
NeighbourFields neighbour_fields(uint32_t bits);

}  // namespace grape::vector::codes
