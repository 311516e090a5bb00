// Kernels for rows of i8, and for the Hamming distance. They are plain loops, which the compiler
// turns into the instructions of each target; kernel_loops.h has the rules. Thread-safe: pure
// functions.
#pragma once

#include "core/vector/distance.h"

namespace grape::vector {
namespace {

// Sums are taken modulo 2^32. With at most 65,536 dimensions, products stay within 2^30, and
// squared differences below 2^32.
template <Distance distance>
int signed_term(int8_t a, int8_t b) {
    const auto apart = static_cast<int16_t>(a - b);
    if (distance == Distance::euclid) return apart * apart;
    return distance == Distance::manhattan ? (apart < 0 ? -apart : apart) : a * b;
}

template <Distance distance>
uint32_t sum_signed(const int8_t* query, const int8_t* row, size_t dim) {
    constexpr size_t kBlock = 64;  // at -O2, only loops of a fixed length are vectorised
    uint32_t sum = 0;
    size_t at = 0;
    for (; at + kBlock <= dim; at += kBlock) {
        int part = 0;
        for (size_t i = 0; i < kBlock; ++i)
            part += signed_term<distance>(query[at + i], row[at + i]);
        sum += static_cast<uint32_t>(part);
    }
    for (; at < dim; ++at) sum += static_cast<uint32_t>(signed_term<distance>(query[at], row[at]));
    return sum;
}

template <Distance distance>
void score_signed(const void* query, const void* rows, size_t stride_bytes, size_t count,
                  size_t dim, float* scores) {
    const auto* const from = static_cast<const int8_t*>(query);
    const double own =
        distance == Distance::cosine ? sum_signed<Distance::dot>(from, from, dim) : 0;
    for (size_t i = 0; i < count; ++i) {
        const int8_t* const row = static_cast<const int8_t*>(rows) + i * stride_bytes;
        const uint32_t sum = sum_signed<distance>(from, row, dim);
        double score = distance == Distance::euclid ? __builtin_sqrt(static_cast<double>(sum))
                                                    : static_cast<int32_t>(sum);
        if (distance == Distance::cosine && sum != 0)
            score /= __builtin_sqrt(own * sum_signed<Distance::dot>(row, row, dim));
        scores[i] = static_cast<float>(score);
    }
}

inline void score_hamming(const void* query, const void* rows, size_t stride_bytes, size_t count,
                          size_t dim, float* scores) {
    const auto* const from = static_cast<const uint8_t*>(query);
    for (size_t i = 0; i < count; ++i) {
        const uint8_t* const row = static_cast<const uint8_t*>(rows) + i * stride_bytes;
        int bits = 0;
        size_t at = 0;
        for (uint64_t a = 0, b = 0; at + sizeof(a) <= dim; at += sizeof(a)) {
            __builtin_memcpy(&a, from + at, sizeof(a));
            __builtin_memcpy(&b, row + at, sizeof(b));
            bits += __builtin_popcountll(a ^ b);
        }
        for (; at < dim; ++at) bits += __builtin_popcount(static_cast<uint8_t>(from[at] ^ row[at]));
        scores[i] = static_cast<float>(bits);
    }
}

}  // namespace
}  // namespace grape::vector

// The row of i8 in a kernel table.
#define GRAPE_SIGNED_KERNELS                                                                  \
    {                                                                                         \
        score_signed<Distance::cosine>, score_signed<Distance::dot>,                          \
            score_signed<Distance::euclid>, score_signed<Distance::manhattan>, score_hamming, \
    }
