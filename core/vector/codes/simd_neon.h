// The classes `Simd` (code_loops.h) and `Lookup` (lookup.h) for 64-bit ARM. Files that are
// compiled for its dot products get these instructions. In an anonymous namespace, as ../kernels.h
// explains.
// Thread-safe: pure functions.
#pragma once

#if defined(__aarch64__)  // linters also read this file on other CPUs
#include <arm_neon.h>

#include "core/vector/codes/lookup.h"

namespace grape::vector::codes {
namespace {

// Takes two registers at once, because four squares of differences fit into 16 bits.
struct Neon {
    using Sums = uint32x4_t;
    struct Bytes {
        uint8x16_t low, high;
    };
    static constexpr size_t width = 32;
    static Bytes load(const uint8_t* from) { return {vld1q_u8(from), vld1q_u8(from + 16)}; }
    static Sums none() { return vdupq_n_u32(0); }
    static Sums join(Sums a, Sums b) { return vaddq_u32(a, b); }
    static uint32_t total(Sums sums) { return vaddvq_u32(sums); }
    static Sums add_squares(Sums sums, Bytes a, Bytes b) {
        const uint8x16_t low = vabdq_u8(a.low, b.low), high = vabdq_u8(a.high, b.high);
#if defined(__ARM_FEATURE_DOTPROD)
        return vdotq_u32(vdotq_u32(sums, low, low), high, high);
#else
        uint16x8_t squares = vmull_u8(vget_low_u8(low), vget_low_u8(low));
        squares = vmlal_high_u8(squares, low, low);
        squares = vmlal_u8(squares, vget_low_u8(high), vget_low_u8(high));
        return vpadalq_u16(sums, vmlal_high_u8(squares, high, high));
#endif
    }
    static Sums add_differences(Sums sums, Bytes a, Bytes b) {
        return vpadalq_u16(sums, vpaddlq_u8(vabaq_u8(vabdq_u8(a.low, b.low), a.high, b.high)));
    }
};

struct Lookup : Lookup16 {
    static void look_up(const Bytes& table, const Bytes& index, Bytes& out) {
        out = reinterpret_cast<Bytes>(
            vqtbl1q_u8(reinterpret_cast<uint8x16_t>(table), reinterpret_cast<uint8x16_t>(index)));
    }
#if defined(__ARM_FEATURE_DOTPROD)
    using Products = int32x4_t;
    static Products add_products(Products sums, Bytes a, Bytes b) {
        return vdotq_s32(sums, reinterpret_cast<int8x16_t>(a), reinterpret_cast<int8x16_t>(b));
    }
    static Ints widen(Products sums) {
        return sums;
    }
#else
    using Products = int16x8_t;
    static Products add_products(Products sums, Bytes a, Bytes b) {
        const auto fields = reinterpret_cast<int8x16_t>(a), query = reinterpret_cast<int8x16_t>(b);
        return vmlal_high_s8(vmlal_s8(sums, vget_low_s8(fields), vget_low_s8(query)), fields,
                             query);
    }
    static Ints widen(Products sums) {
        return vpaddlq_s16(sums);
    }
#endif
    static Floats smaller(Floats a, Floats b) {
        return vminnmq_f32(a, b);
    }
    static Floats larger(Floats a, Floats b) {
        return vmaxnmq_f32(a, b);
    }
    static Pairs add_odd(Pairs sums, Pairs bytes) {
        return vsraq_n_u16(sums, bytes, 8);
    }
};

}  // namespace
}  // namespace grape::vector::codes
#endif
