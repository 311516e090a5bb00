// Code kernels for NEON on 64-bit ARM. See ../kernels.h for the rules.
#include <arm_neon.h>

#include "core/vector/codes/code_loops.h"

namespace grape::vector::codes {

namespace {

struct Neon {
    using Bytes = uint8x16_t;
    using Sums = uint32x4_t;
    static constexpr size_t width = 16;
    static Bytes load(const uint8_t* from) { return vld1q_u8(from); }
    static Sums none() { return vdupq_n_u32(0); }
    using Products = int16x8_t;
    static Bytes load_any(const uint8_t* from) { return vld1q_u8(from); }
    template <int mask>
    static Bytes field(Bytes bytes, int shift) {
        return vandq_u8(vshlq_u8(bytes, vdupq_n_s8(static_cast<int8_t>(-shift))), vdupq_n_u8(mask));
    }
    static Products no_products() { return vdupq_n_s16(0); }
    static Products add_products(Products sums, Bytes a, Bytes b) {
        const int8x16_t fields = vreinterpretq_s8_u8(a), query = vreinterpretq_s8_u8(b);
        sums = vmlal_s8(sums, vget_low_s8(fields), vget_low_s8(query));
        return vmlal_s8(sums, vget_high_s8(fields), vget_high_s8(query));
    }
    static Sums widen(Sums sums, Products products) {
        return vreinterpretq_u32_s32(vpadalq_s16(vreinterpretq_s32_u32(sums), products));
    }
    static Sums add_squares(Sums sums, Bytes a, Bytes b) {
        const uint8x16_t apart = vabdq_u8(a, b);
        sums = vpadalq_u16(sums, vmull_u8(vget_low_u8(apart), vget_low_u8(apart)));
        return vpadalq_u16(sums, vmull_u8(vget_high_u8(apart), vget_high_u8(apart)));
    }
    static Sums add_differences(Sums sums, Bytes a, Bytes b) {
        return vpadalq_u16(sums, vpaddlq_u8(vabdq_u8(a, b)));
    }
    static Sums join(Sums a, Sums b) { return vaddq_u32(a, b); }
    static uint32_t total(Sums sums) { return vaddvq_u32(sums); }
};

struct Lookup : Lookup16 {
    static void look_up(const Bytes& table, const Bytes& index, Bytes& out) {
        out = reinterpret_cast<Bytes>(
            vqtbl1q_u8(reinterpret_cast<uint8x16_t>(table), reinterpret_cast<uint8x16_t>(index)));
    }
};

}  // namespace

const CodeKernels neon_code_kernels = GRAPE_CODE_KERNELS(Neon, Lookup);

}  // namespace grape::vector::codes
