// The kernel that chooses the fields of a neighbour (NeighbourFields in code_distance.h).
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/code_distance.h"

namespace grape::vector::codes {
namespace {

// Each loop is short and has no branches, so that the compiler can use vectors.
template <int bits>
FieldProducts choose_fields(const uint8_t* node, const uint8_t* code, size_t bytes, int apart,
                            uint8_t* fields) {
    constexpr size_t kAtOnce = kCodeLineBytes;
    const auto level = static_cast<int16_t>(apart), minus = static_cast<int16_t>(-apart);
    FieldProducts products;
    for (; bytes > 0; bytes -= kAtOnce, node += kAtOnce, code += kAtOnce, fields += kAtOnce) {
        int16_t difference[kAtOnce], centred[kAtOnce], twice[kAtOnce];
        for (size_t d = 0; d < kAtOnce; ++d) {
            difference[d] = static_cast<int16_t>(code[d] - node[d]);
            centred[d] = static_cast<int16_t>(node[d] - kCodeOrigin);
        }
        for (size_t d = 0; d < kAtOnce; ++d) {
            auto field = static_cast<int16_t>(difference[d] >= 0);
            if (bits == 2) {
                field = static_cast<int16_t>(field + (difference[d] > minus) +
                                             (difference[d] >= level));
            }
            fields[d] = static_cast<uint8_t>(field);
            twice[d] = static_cast<int16_t>(2 * field - ((1 << bits) - 1));
        }
        int32_t with_difference = 0, with_node = 0;
        for (size_t d = 0; d < kAtOnce; ++d) with_difference += twice[d] * difference[d];
        for (size_t d = 0; d < kAtOnce; ++d) with_node += twice[d] * centred[d];
        products.with_difference += with_difference;
        products.with_node += with_node;
    }
    return products;
}

}  // namespace
}  // namespace grape::vector::codes
