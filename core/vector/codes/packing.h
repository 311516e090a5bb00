// Packing: the size of the codes that searches of a graph compare. Without one, they have a byte
// for each dimension (code_distance.h). With one, searches compare only sketches of that size.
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

// The bits for each two dimensions; 0 for `none` and for unknown values.
inline uint32_t bits_of_two(Packing packing) {
    if (packing == Packing::bits0_5) return 1;
    constexpr uint32_t kBits[] = {0, 2, 3, 4, 8};
    return packing <= Packing::bits4 ? kBits[static_cast<uint8_t>(packing)] : 0;
}

}  // namespace grape::vector::codes
