// The kernel `gather` of SearchKernels (code_distance.h), as a template over the vector type of a
// target. It transposes 16 bytes of 16 codes in each half of a register.
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/neighbour_loops.h"

#if __has_builtin(__builtin_shufflevector)
#define GRAPE_SHUFFLE(a, b, ...) __builtin_shufflevector(a, b, __VA_ARGS__)
#else
#define GRAPE_SHUFFLE(a, b, ...) __builtin_shuffle(a, b, decltype((a) + (b)){__VA_ARGS__})
#endif
// The bytes i to i + 7 of the first vector, in turns with the bytes k to k + 7 of the second.
#define GRAPE_ZIP(i, k)                                                                        \
    (i), (k), (i) + 1, (k) + 1, (i) + 2, (k) + 2, (i) + 3, (k) + 3, (i) + 4, (k) + 4, (i) + 5, \
        (k) + 5, (i) + 6, (k) + 6, (i) + 7, (k) + 7

namespace grape::vector::codes {
namespace {

// Each step moves one bit of the number of a register into the number of a byte.
template <class Bytes>
[[gnu::always_inline]] inline void transpose(Bytes (&rows)[16]) {
#pragma GCC unroll 4
    for (int step = 0; step < 4; ++step) {
        Bytes next[16];
#pragma GCC unroll 8
        for (size_t i = 0; i < 8; ++i) {
            const Bytes a = rows[i], b = rows[i + 8];
            if constexpr (sizeof(Bytes) == 16) {
                next[2 * i] = GRAPE_SHUFFLE(a, b, GRAPE_ZIP(0, 16));
                next[2 * i + 1] = GRAPE_SHUFFLE(a, b, GRAPE_ZIP(8, 24));
            } else {
                next[2 * i] = GRAPE_SHUFFLE(a, b, GRAPE_ZIP(0, 32), GRAPE_ZIP(16, 48));
                next[2 * i + 1] = GRAPE_SHUFFLE(a, b, GRAPE_ZIP(8, 40), GRAPE_ZIP(24, 56));
            }
        }
#pragma GCC unroll 16
        for (size_t i = 0; i < 16; ++i) rows[i] = next[i];
    }
}

template <class Lookup>
void gather_codes(const uint8_t* const* codes, size_t bytes, uint8_t* block) {
    if constexpr (Lookup::width > kNeighbourCount) {
        gather_codes<typename Lookup::Narrow>(codes, bytes, block);
    } else {
        // The inverse of neighbour_byte().
        const auto code_of = [codes](size_t byte) { return codes[byte % 4 * 8 + byte / 4]; };
        for (size_t at = 0; at < bytes; at += 16) {
            for (size_t first = 0; first < kNeighbourCount; first += Lookup::width) {
                typename Lookup::Bytes rows[16];
#pragma GCC unroll 16
                for (size_t i = 0; i < 16; ++i) {
                    if constexpr (Lookup::width == 16) {
                        __builtin_memcpy(&rows[i], code_of(first + i) + at, 16);
                    } else {
                        Lookup::join(code_of(i) + at, code_of(16 + i) + at, rows[i]);
                    }
                }
                transpose(rows);
#pragma GCC unroll 16
                for (size_t i = 0; i < 16; ++i)
                    __builtin_memcpy(block + (at + i) * kNeighbourCount + first, &rows[i],
                                     sizeof(rows[i]));
            }
        }
    }
}

}  // namespace
}  // namespace grape::vector::codes

#undef GRAPE_ZIP
#undef GRAPE_SHUFFLE
