// Kernels that prepare a query and keep the frontier of a search (SearchKernels in
// code_distance.h), as templates over the class `Lookup` of each target (neighbour_loops.h).
//
// In an anonymous namespace, and without calls to std functions, as ../kernels.h explains.
// Thread-safe: pure functions.
#pragma once

#include "core/vector/codes/code_encode.h"
#include "core/vector/codes/neighbour_loops.h"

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
        Bytes sums = Bytes{} + kNeighbourOffset;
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
        return static_cast<int>(scaled + (kNeighbourValueMax + 0.5F)) - kNeighbourValueMax;
    });
}

template <class Lookup>
int32_t scale_to_tables(const float* values, size_t dims, float* per_step, uint8_t* tables) {
    auto most = __builtin_bit_cast(int32_t, 1e-30F);  // bits have the order of the magnitudes
    for (size_t d = 0; d < dims; ++d) {
        const int32_t size = __builtin_bit_cast(int32_t, values[d]) & INT32_MAX;
        most = size > most ? size : most;
    }
    const float factor = *per_step = kNeighbourValueMax / __builtin_bit_cast(float, most);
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

// Returns a part of a sorted list after two numbers were inserted. `before` is the part before it.
template <class Lookup, class Doubles>
[[gnu::always_inline]] inline Doubles merged(const Doubles& before, const Doubles& part,
                                             const Doubles& low, const Doubles& high) {
    Doubles one_up, two_up;
    Lookup::move_up(before, part, one_up, two_up);
    two_up = smaller<Lookup>(larger<Lookup>(two_up, high), part);
    return smaller<Lookup>(larger<Lookup>(one_up, low), two_up);
}

// The list stays in registers, and there is no branch that the CPU could predict wrongly. Each step
// merges it with two new entries, because it has to wait for the results of the step before.
template <class Lookup, size_t places>
void insert_entries(double* list, size_t size, const double* entries, size_t count) {
    using Doubles = typename Lookup::Doubles;
    constexpr size_t kAtOnce = Lookup::width / sizeof(double), kParts = places / kAtOnce;
    constexpr double kNone = __builtin_huge_val();
    Doubles parts[kParts], left = static_cast<double>(static_cast<int>(size)) - Doubles{};
    for (size_t i = 0; i < kAtOnce; ++i) left[i] -= static_cast<double>(i);
#pragma GCC unroll 16
    for (size_t k = 0; k < kParts; ++k) {
        __builtin_memcpy(&parts[k], list + k * kAtOnce, sizeof(Doubles));
        parts[k] = left > static_cast<double>(k * kAtOnce) ? parts[k] : kNone - Doubles{};
    }
    const auto merge = [&parts](const Doubles& first, const Doubles& second) {
        const Doubles low = smaller<Lookup>(first, second), high = larger<Lookup>(first, second);
#pragma GCC unroll 16
        for (size_t done = 0; done < kParts; ++done) {
            const size_t k = kParts - 1 - done;  // from the end, so that no part needs a copy
            parts[k] = merged<Lookup>(k == 0 ? Doubles{} : parts[k - 1], parts[k], low, high);
        }
    };
    const double none = kNone;
    for (size_t i = 0; i < count; i += 2) {
        const double* const second = i + 1 < count ? entries + i + 1 : &none;
        merge(entries[i] - Doubles{}, *second - Doubles{});
    }
#pragma GCC unroll 16
    for (size_t k = 0; k < kParts; ++k) {
        __builtin_memcpy(list + k * kAtOnce, &parts[k], sizeof(Doubles));
    }
}

// Each pass through the list inserts four entries.
template <class Lookup>
void insert_long(double* list, size_t size, const double* entries, size_t count) {
    using Doubles = typename Lookup::Doubles;
    constexpr size_t kAtOnce = Lookup::width / sizeof(double);
    const double none = __builtin_huge_val();
    const Doubles nones = none - Doubles{};
    for (size_t at = size; at < size + count + kAtOnce; at += kAtOnce)
        __builtin_memcpy(list + (at < size + count ? at : size + count), &nones, sizeof(nones));
    for (size_t i = 0; i < count; i += 4) {
        const auto entry = [&](size_t k) {
            return *(i + k < count ? entries + i + k : &none) - Doubles{};
        };
        const Doubles a = entry(0), b = entry(1), c = entry(2), d = entry(3);
        const Doubles low = smaller<Lookup>(a, b), high = larger<Lookup>(a, b);
        const Doubles next_low = smaller<Lookup>(c, d), next_high = larger<Lookup>(c, d);
        Doubles before = {}, next_before = {};
        for (size_t at = 0; at < size + count; at += kAtOnce) {
            Doubles part;
            __builtin_memcpy(&part, list + at, sizeof(part));
            const Doubles next = merged<Lookup>(before, part, low, high);
            const Doubles last = merged<Lookup>(next_before, next, next_low, next_high);
            __builtin_memcpy(list + at, &last, sizeof(last));
            before = part;
            next_before = next;
        }
    }
}

}  // namespace
}  // namespace grape::vector::codes
