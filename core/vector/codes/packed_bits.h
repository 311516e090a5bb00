// Codes that are packed to bits (packing.h), and the distances between a query and them.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/code_distance.h"
#include "core/vector/codes/packing.h"

namespace grape::vector::codes {

// A code packed to bits starts with two f32 values, followed by one field per dimension. Fields of
// equal size are interleaved: byte i of `bytes` holds fields i, i + bytes, i + 2 * bytes ...,
// lowest bits first. With bits1_5, the first half of the dimensions has 2 bits each, the rest 1
// bit. With bits0_5, each dimension has 1 bit, but only the first half is stored. The second half
// consists of its *parity bytes*: bit k of one is the XOR of bits k, k + 1 and k + 3, modulo 8.
struct BitsHeader {
    float squares = 0;  // squared length of the vector
    float factor = 0;   // converts products with the fields to products with the vector
};

// A query for such codes: this header, padded to 64 bytes, and then one signed byte per field. The
// bytes that belong to one bit position are contiguous and padded with zeros to whole lines.
//
// distance = base + squares - factor * (per_product * sum(field * query byte) - shift)
struct BitsQuery {
    float base = 0, per_product = 0, shift = 0;
    uint32_t first_bytes = 0;   // size of the stored fields; bits1_5: of those with 2 bits
    uint32_t second_bytes = 0;  // read only with bits1_5: size of the fields with 1 bit
};

// Rounds a number of bytes up to whole lines of 64 bytes.
constexpr size_t line_up(size_t bytes) {
    return (bytes + kCodeLineBytes - 1) / kCodeLineBytes * kCodeLineBytes;
}

// Computes distances between a query and codes packed to bits. Up to 63 bytes after a code are read
// but have no effect; `bytes`, the size of a code, only serves to prefetch.
CodeDistances bits_distances(Packing packing);

}  // namespace grape::vector::codes
