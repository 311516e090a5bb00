// The loops of screen.h; kernel_loops.h describes `Simd` and the rules. Thread-safe: pure
// functions.
#pragma once

#include "core/vector/float_loops.h"
#include "core/vector/screen.h"

namespace grape::vector {
namespace {

constexpr size_t kPanelRegisters = 2;

template <class Simd, class Row>
float round_vector(const void* vector, size_t dim, int16_t* out) {
    using Floats = typename Simd::Floats;
    constexpr size_t width = Simd::float_width;
    const auto load = [from = static_cast<const uint8_t*>(vector), dim](size_t at) {
        if (at + width <= dim) return Row::template load<Simd>(from + at * Row::bytes);
        return at < dim ? Row::template load_part<Simd>(from + at * Row::bytes, dim - at)
                        : Simd::zero();
    };
    Floats squares[kLaneCount / width] = {};
    for (size_t at = 0; at < dim;) {
        GRAPE_UNROLL
        for (Floats& sum : squares) {
            const Floats values = load(at);
            sum += values * values;
            at += width;
        }
    }
    const float length = __builtin_sqrtf(Simd::fold(squares));
    const size_t padded = (dim + kRoundedStep - 1) / kRoundedStep * kRoundedStep;
    if (!(length > 0x1p-40F && length < 0x1p40F)) {
        __builtin_memset(out, 0, padded * sizeof(*out));
        return 0;
    }
    const float scale = kRoundedLength / length;
    for (size_t at = 0; at < padded; at += width) Simd::store_words(load(at) * scale, out + at);
    return length;
}

// All sums of a tile stay in registers, so that each load serves several products.
template <class Simd>
bool find_tile(const Panel& panel, const RoundedRows& rows, Tile& tile) {
    constexpr size_t width = Simd::float_width;
    const auto bytes = [](const auto* values) { return reinterpret_cast<const uint8_t*>(values); };
    for (; tile.first < rows.count; tile.first += kTileRows) {
        typename Simd::WordSums sums[kTileRows][kPanelRegisters] = {};
        const int16_t* const values = rows.values + tile.first * rows.stride;
        for (size_t pair = 0; pair < rows.pairs; ++pair) {
            typename Simd::Bytes queries[kPanelRegisters];
            GRAPE_UNROLL
            for (size_t r = 0; r < kPanelRegisters; ++r)
                queries[r] =
                    Simd::load_u8(bytes(panel.values + (pair * kPanelRegisters + r) * 2 * width));
            GRAPE_UNROLL
            for (size_t row = 0; row < kTileRows; ++row) {
                int32_t two = 0;
                __builtin_memcpy(&two, values + row * rows.stride + 2 * pair, sizeof(two));
                GRAPE_UNROLL
                for (size_t r = 0; r < kPanelRegisters; ++r)
                    sums[row][r] = Simd::add_words(sums[row][r], queries[r], two);
            }
        }
        uint32_t any = 0;
        GRAPE_UNROLL
        for (size_t row = 0; row < kTileRows; ++row) {
            uint32_t mask = 0;
            GRAPE_UNROLL
            for (size_t r = 0; r < kPanelRegisters; ++r) {
                const auto most = (Simd::to_floats(sums[row][r]) + rows.slack) *
                                  rows.factors[tile.first + row] *
                                  Simd::load_f32(bytes(panel.factors + r * width));
                mask |= Simd::at_most(rows.offsets[tile.first + row] - most,
                                      Simd::load_f32(bytes(panel.limits + r * width)))
                        << (r * width);
            }
            tile.masks[row] = mask;
            any |= mask;
        }
        if (any != 0) return true;
    }
    return false;
}

template <class Simd>
constexpr ScreenKernels kScreenKernels = {kPanelRegisters* Simd::float_width,
                                          round_vector<Simd, F32Row>, round_vector<Simd, F16Row>,
                                          find_tile<Simd>};

}  // namespace
}  // namespace grape::vector
