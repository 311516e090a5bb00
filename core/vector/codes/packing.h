// Packing: how the codes of a graph's nodes are stored. A code has one byte per dimension
// (code_distance.h); packed codes are smaller and less exact. Distances between a query and packed
// codes are estimates of the distances between the codes.
// Thread-safe: pure functions.
#pragma once

#include <cstdint>

namespace grape::vector::codes {

// Stored on disk; the values are fixed.
enum class Packing : uint8_t {
    none = 0,
    bits1 = 1,
    bits1_5 = 2,
    bits2 = 3,
    bits4 = 4,
    bits0_5 = 10,
};

inline bool has_bits(Packing packing) {
    return (packing != Packing::none && packing <= Packing::bits4) || packing == Packing::bits0_5;
}

}  // namespace grape::vector::codes
