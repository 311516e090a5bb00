// Kernels that prepare a query (SearchKernels in code_distance.h), as templates over the class
// `Lookup` of each target (lookup.h).
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/code_encode.h"
#include "core/vector/codes/lookup.h"

namespace grape::vector::codes {
namespace {

// From a plain loop, gcc generates branches for the clamping, which take three times as long.
template <class Lookup>
void encode_values(const float* values, const float* centres, size_t size, float per_step,
                   uint8_t* code) {
    using Floats = typename Lookup::Floats;
    constexpr size_t kPiece = Lookup::width, kAtOnce = kPiece / 4;
    // Adds 0.5 to kCodeMiddle, so that truncation to an integer rounds to the nearest one.
    constexpr float kShift = kCodeMiddle + 0.5F, kMost = kCodeMax;
    const auto place_of = [per_step](const auto& value, const auto& centre, auto& place) {
        const auto none = decltype(value - centre){};
        place = (value - centre) * per_step + kShift;
        place = smaller<Lookup>(larger<Lookup>(place, none), none + kMost);
    };
    size_t i = 0;
    for (; i + kPiece <= size; i += kPiece) {
        int32_t whole[kPiece];
        for (size_t j = 0; j < kPiece; j += kAtOnce) {
            Floats value, centre, place;
            __builtin_memcpy(&value, values + i + j, sizeof(value));
            __builtin_memcpy(&centre, centres + i + j, sizeof(centre));
            place_of(value, centre, place);
            const auto part = __builtin_convertvector(place, typename Lookup::Ints);
            __builtin_memcpy(whole + j, &part, sizeof(part));
        }
        for (size_t j = 0; j < kPiece; ++j) code[i + j] = static_cast<uint8_t>(whole[j]);
    }
    for (; i < size; ++i) {
        float place = 0;
        place_of(values[i], centres[i], place);
        code[i] = static_cast<uint8_t>(place);
    }
}

// Writes the four tables of 16 values.
template <class Lookup>
[[gnu::always_inline]] inline void put_tables(const uint8_t* values, uint8_t* tables) {
    using Bytes = typename Lookup::Bytes;
    Bytes all, place;
    Lookup::repeat(values, all);
    for (size_t i = 0; i < Lookup::width; ++i) place[i] = static_cast<uint8_t>(i);
#pragma GCC unroll 4
    for (uint8_t first = 0; first < 64; first += Lookup::width) {
        Bytes sums = Bytes{} + kTableOffset;
#pragma GCC unroll 4
        for (uint8_t bit = 0; bit < 4; ++bit) {
            Bytes value;
            Lookup::look_up(all, (place + first) / 16 * 4 + bit, value);
            sums += value & -(place >> bit & 1);
        }
        __builtin_memcpy(tables + first, &sums, sizeof(sums));
    }
}

template <class Lookup, class ValueAt>
[[gnu::always_inline]] inline int32_t tables_of(size_t dims, uint8_t* tables, ValueAt value_at) {
    constexpr size_t kPart = 256;
    int32_t sum = 0;
    for (size_t first = 0; first < dims; first += kPart) {
        const size_t size = dims - first < kPart ? dims - first : kPart;
        alignas(16) uint8_t values[kPart] = {};
        for (size_t i = 0; i < size; ++i) {
            const int value = value_at(first + i);
            values[i] = static_cast<uint8_t>(value);
            sum += value;
        }
        for (size_t i = 0; i < size; i += 16) {
            put_tables<Lookup>(values + i, tables + 4 * (first + i));
        }
    }
    return sum;
}

// Adding a positive number first makes the conversion round to the nearest integer.
template <class Lookup>
int32_t make_tables(const uint8_t* code, size_t dims, float per_unit, uint8_t* tables) {
    return tables_of<Lookup>(dims, tables, [=](size_t d) {
        const float scaled = static_cast<float>(code[d] - kCodeOrigin) * per_unit;
        return static_cast<int>(scaled + (kTableValueMax + 0.5F)) - kTableValueMax;
    });
}

template <class Lookup>
int32_t scale_to_tables(const float* values, size_t dims, float* per_step, uint8_t* tables) {
    auto most = __builtin_bit_cast(int32_t, 1e-30F);  // bits have the order of the magnitudes
    for (size_t d = 0; d < dims; ++d) {
        const int32_t size = __builtin_bit_cast(int32_t, values[d]) & INT32_MAX;
        most = size > most ? size : most;
    }
    const float factor = *per_step = kTableValueMax / __builtin_bit_cast(float, most);
    return tables_of<Lookup>(dims, tables, [=](size_t d) {
        return static_cast<int>(values[d] * factor + (kCodeOrigin + 0.5F)) - kCodeOrigin;
    });
}

inline void subtract_floats(const float* values, const uint8_t* others, size_t size, float* out) {
    for (size_t i = 0; i < size; ++i) {
        float other = 0;
        __builtin_memcpy(&other, others + i * sizeof(other), sizeof(other));
        out[i] = values[i] - other;
    }
}

}  // namespace
}  // namespace grape::vector::codes
