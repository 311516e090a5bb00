// The classes `Simd` (code_loops.h) and `Lookup` (lookup.h) for 64-bit ARM. Files that are
// compiled for its dot products get these instructions. In an anonymous namespace, as ../kernels.h
// explains.
// Thread-safe: pure functions.
#pragma once

#if defined(__aarch64__)  // linters also read this file on other CPUs
#include <arm_neon.h>

#include "core/vector/codes/code_loops.h"

namespace grape::vector::codes {
namespace {

struct Neon {
    using Bytes = uint8x16_t;
    using Sums = uint32x4_t;
    static constexpr size_t width = 16;
    static Bytes load(const uint8_t* from) { return vld1q_u8(from); }
    static Bytes load_any(const uint8_t* from) { return vld1q_u8(from); }
    static Sums none() { return vdupq_n_u32(0); }
    static Sums join(Sums a, Sums b) { return vaddq_u32(a, b); }
    static uint32_t total(Sums sums) { return vaddvq_u32(sums); }
    template <int mask>
    static Bytes field(Bytes bytes, int shift) {
        return bytes >> shift & vdupq_n_u8(mask);
    }
#if defined(__ARM_FEATURE_DOTPROD)
    using Products = int32x4_t;
    static Products add_products(Products sums, Bytes a, Bytes b) {
        return vdotq_s32(sums, vreinterpretq_s8_u8(a), vreinterpretq_s8_u8(b));
    }
    static Sums widen(Sums sums, Products products) {
        return vaddq_u32(sums, vreinterpretq_u32_s32(products));
    }
#else
    using Products = int16x8_t;
    static Products add_products(Products sums, Bytes a, Bytes b) {
        const int8x16_t fields = vreinterpretq_s8_u8(a), query = vreinterpretq_s8_u8(b);
        return vmlal_high_s8(vmlal_s8(sums, vget_low_s8(fields), vget_low_s8(query)), fields,
                             query);
    }
    static Sums widen(Sums sums, Products products) {
        return vreinterpretq_u32_s32(vpadalq_s16(vreinterpretq_s32_u32(sums), products));
    }
#endif
    static Products no_products() {
        return Products{};
    }
};

// Takes two registers at once, because four squares of differences fit into 16 bits.
struct NeonPairs : Neon {
    struct Bytes {
        uint8x16_t low, high;
    };
    static constexpr size_t width = 32;
    static Bytes load(const uint8_t* from) { return {vld1q_u8(from), vld1q_u8(from + 16)}; }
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

template <class Measure>
constexpr CodeDistances kCodeKernel<Neon, Measure> = score_codes<NeonPairs, Measure>;

struct Lookup : Lookup16 {
    static void look_up(const Bytes& table, const Bytes& index, Bytes& out) {
        out = reinterpret_cast<Bytes>(
            vqtbl1q_u8(reinterpret_cast<uint8x16_t>(table), reinterpret_cast<uint8x16_t>(index)));
    }
    static Floats smaller(Floats a, Floats b) { return vminnmq_f32(a, b); }
    static Floats larger(Floats a, Floats b) { return vmaxnmq_f32(a, b); }
    static Pairs add_odd(Pairs sums, Pairs bytes) { return vsraq_n_u16(sums, bytes, 8); }
};

}  // namespace
}  // namespace grape::vector::codes
#endif
