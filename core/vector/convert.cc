// Stored bytes must be identical on every CPU. This file is therefore compiled for the baseline
// instruction set without FMA contraction, and squared lengths are summed as doubles in a fixed
// order. A double can hold the square of every float, including subnormals, so a length is zero
// only if all elements are zero.
#include "core/vector/convert.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

#include "core/base/check.h"
#include "core/vector/packed.h"

namespace grape::vector {

namespace {

constexpr size_t kSumLanes = 8;
// The smallest magnitude that f16 rounds to infinity: halfway between 65504 and 65536.
constexpr float kF16Overflow = 65520.0f;
// The largest accepted values: the floats just below 65520 and 256.
constexpr float kF16Largest = 0x1.FFDFFEp15f;
constexpr float kU8Largest = 0x1.FFFFFEp7f;
// A vector whose squared length differs from 1 by at most this much counts as already normalised:
// rounding alone can cause the difference. It is stored unchanged, so that encode(decode(stored))
// returns the same f32 bytes.
constexpr double kUnitTolerance = 0x1p-22;
// Rounding to f16 changes the length of a vector by at most this factor.
constexpr double kHalfTolerance = 0x1.01p-11;

double squared_length(std::span<const float> values) {
    double lanes[kSumLanes] = {};
    size_t i = 0;
    for (; i + kSumLanes <= values.size(); i += kSumLanes) {
#pragma GCC unroll 8  // keeps the sums in registers
        for (size_t lane = 0; lane < kSumLanes; ++lane) {
            const double value = values[i + lane];
            lanes[lane] += value * value;
        }
    }
    for (size_t lane = 0; i < values.size(); ++i, ++lane) {
        const double value = values[i];
        lanes[lane] += value * value;
    }
    for (size_t half = kSumLanes / 2; half > 0; half /= 2) {
        for (size_t lane = 0; lane < half; ++lane) lanes[lane] += lanes[lane + half];
    }
    return lanes[0];
}

// Returns the factor that normalises the vector, or 1 if it is stored as it is.
double scale_for(std::span<const float> values, Datatype type, Distance distance) {
    if (distance != Distance::cosine || is_byte(type)) return 1.0;
    const double squared = squared_length(values);
    if (squared == 0.0 || std::fabs(squared - 1.0) <= kUnitTolerance) return 1.0;
    return 1.0 / std::sqrt(squared);
}

// Returns whether the values look like a normalised vector that was stored as f16 and decoded. It
// is stored unchanged, too.
bool is_stored_half(std::span<const float> values, double scale) {
    return std::fabs(scale - 1.0) <= kHalfTolerance &&
           std::all_of(values.begin(), values.end(),
                       [](float value) { return f16_to_f32(f32_to_f16(value)) == value; });
}

float scaled(float value, double scale) {
    return static_cast<float>(static_cast<double>(value) * scale);
}

void store_f32(std::span<const float> values, double scale, void* out) {
    auto* to = static_cast<unsigned char*>(out);
    if (scale == 1.0) {
        if (!values.empty()) std::memcpy(to, values.data(), values.size_bytes());
        return;
    }
    for (size_t i = 0; i < values.size(); ++i) {
        const float element = scaled(values[i], scale);
        std::memcpy(to + i * sizeof(element), &element, sizeof(element));
    }
}

void store_f16(std::span<const float> values, double scale, void* out) {
    auto* to = static_cast<unsigned char*>(out);
    for (size_t i = 0; i < values.size(); ++i) {
        const uint16_t element = f32_to_f16(scaled(values[i], scale));
        std::memcpy(to + i * sizeof(element), &element, sizeof(element));
    }
}

void store_u8(std::span<const float> values, void* out) {
    auto* to = static_cast<uint8_t*>(out);
    for (size_t i = 0; i < values.size(); ++i) {
        GRAPE_DCHECK(!std::isnan(values[i]));
        to[i] = static_cast<uint8_t>(to_u8(values[i]));
    }
}

// Only an average of examples has fractions.
void store_i8(std::span<const float> values, void* out) {
    auto* to = static_cast<int8_t*>(out);
    for (size_t i = 0; i < values.size(); ++i) {
        const float value = std::clamp(values[i], -128.0f, 127.0f);
        to[i] = static_cast<int8_t>(static_cast<int>(value + std::copysign(0.5f, value)));
    }
}

bool has_fraction(float value) {
    return value != static_cast<float>(static_cast<int>(value));
}

struct Range {
    float low;
    float high;
};

// Returns the range of values that can be stored. NaN is outside every range.
Range range_of(Datatype type, Distance distance) {
    constexpr float largest = std::numeric_limits<float>::max();
    if (type == Datatype::u8) return {0.0f, kU8Largest};
    if (type == Datatype::i8) return {-128.0f, 127.0f};
    // Cosine stores the normalised value, which always fits into an f16.
    if (type == Datatype::f32 || distance == Distance::cosine) return {-largest, largest};
    if (is_packed(type)) return {-kPackedLargest, kPackedLargest};
    return {-kF16Largest, kF16Largest};
}

bool is_inside(float value, Range range) {
    return value >= range.low && value <= range.high;
}

// This loop has no branches, so that the compiler can vectorise it.
bool all_inside(std::span<const float> values, Range range) {
    int outside = 0;
    for (const float value : values) {
        outside |= !(value >= range.low);
        outside |= !(value <= range.high);
    }
    return outside == 0;
}

// `magnitude` has all bits of an element except its sign.
template <typename Bits>
bool all_zero(const void* stored, size_t dim, Bits magnitude) {
    for (size_t i = 0; i < dim; ++i) {
        Bits bits = 0;
        std::memcpy(&bits, static_cast<const unsigned char*>(stored) + i * sizeof(bits),
                    sizeof(bits));
        if ((bits & magnitude) != 0) return false;
    }
    return true;
}

}  // namespace

float to_u8(float value) {
    return static_cast<float>(static_cast<int>(std::clamp(value, 0.0f, 255.0f)));
}

bool loses_content(std::span<const float> values, Datatype type, Distance distance) {
    if (!is_byte(type)) {
        // Floats can only underflow. One normal value outweighs the errors of all smaller ones.
        const float normal = type == Datatype::f16 ? 0x1p-14f : 0x1p-100f;
        const auto is_normal = [normal](float value) { return std::fabs(value) >= normal; };
        if (type == Datatype::f32 || distance == Distance::cosine ||
            std::ranges::any_of(values, is_normal))
            return false;
    }
    std::vector<uint8_t> stored(row_bytes(type, values.size()));
    encode(values, type, distance, stored.data());
    const std::vector<float> decoded = decode_rows(stored, type, values.size());
    double squared_error = 0;
    for (size_t i = 0; i < values.size(); ++i) {
        const double error = double{decoded[i]} - values[i];
        squared_error += error * error;
    }
    return squared_error != 0 && 4 * squared_error >= squared_length(values);
}

Check check(std::span<const float> values, Datatype type, Distance distance, size_t* position,
            Rounding rounding) {
    *position = 0;
    const Range range = range_of(type, distance);
    if (!all_inside(values, range)) {
        while (is_inside(values[*position], range)) ++*position;
        return std::isfinite(values[*position]) ? Check::out_of_range : Check::not_finite;
    }
    if (is_byte(type)) {
        const auto fraction = std::ranges::find_if(values, has_fraction);
        if (fraction == values.end()) return Check::ok;
        // Rounding would turn embeddings of floats, which were sent by mistake, into zeros.
        if (type == Datatype::i8 || distance == Distance::hamming ||
            rounding == Rounding::of_write) {
            *position = static_cast<size_t>(fraction - values.begin());
            return Check::not_whole;
        }
    }
    if (rounding == Rounding::any) return Check::ok;
    const Datatype converted = rounding == Rounding::of_query ? query_type(type) : type;
    return loses_content(values, converted, distance) ? Check::content_lost : Check::ok;
}

void encode(std::span<const float> values, Datatype type, Distance distance, void* out) {
    const double scale = scale_for(values, type, distance);
    switch (type) {
        case Datatype::f32:
            return store_f32(values, scale, out);
        case Datatype::f16:
            return store_f16(values, is_stored_half(values, scale) ? 1.0 : scale, out);
        case Datatype::u8:
            return store_u8(values, out);
        case Datatype::i8:
            return store_i8(values, out);
        default:
            return pack(values,
                        distance == Distance::cosine ? 1 : std::sqrt(squared_length(values)), type,
                        static_cast<uint8_t*>(out));
    }
}

void encode_rounded(std::span<const float> values, Distance distance, void* out) {
    std::vector<uint8_t> packed(row_bytes(kRoundedType, values.size()));
    encode(values, kRoundedType, distance, packed.data());
    store_f32(decode_rows(packed, kRoundedType, values.size()), 1.0, out);
}

void decode(const void* stored, Datatype type, std::span<float> out) {
    const auto* from = static_cast<const unsigned char*>(stored);
    switch (type) {
        case Datatype::f32:
            if (!out.empty()) std::memcpy(out.data(), from, out.size_bytes());
            return;
        case Datatype::f16:
            for (size_t i = 0; i < out.size(); ++i) {
                uint16_t half;
                std::memcpy(&half, from + i * sizeof(half), sizeof(half));
                out[i] = f16_to_f32(half);
            }
            return;
        case Datatype::u8:
            for (size_t i = 0; i < out.size(); ++i) out[i] = static_cast<float>(from[i]);
            return;
        case Datatype::i8:
            for (size_t i = 0; i < out.size(); ++i) out[i] = static_cast<int8_t>(from[i]);
            return;
        default:
            return unpack(from, type, out);
    }
}

std::vector<float> decode_rows(std::span<const uint8_t> stored, Datatype type, size_t dim) {
    const size_t bytes = row_bytes(type, dim), rows = stored.size() / bytes;
    std::vector<float> out(rows * dim);
    for (size_t row = 0; row < rows; ++row)
        decode(&stored[row * bytes], type, {&out[row * dim], dim});
    return out;
}

bool is_zero(const void* stored, Datatype type, size_t dim) {
    if (is_packed(type)) return is_packed_zero(static_cast<const uint8_t*>(stored));
    if (type == Datatype::f32) return all_zero<uint32_t>(stored, dim, 0x7FFFFFFFu);
    if (type == Datatype::f16) return all_zero<uint16_t>(stored, dim, 0x7FFFu);
    return all_zero<uint8_t>(stored, dim, 0xFFu);
}

void encode_query(std::span<const float> values, Datatype type, Distance distance, void* out) {
    if (is_byte(type)) return encode(values, type, distance, out);
    store_f32(values, scale_for(values, type, distance), out);
}

// An f16 has 1 sign bit, 5 exponent bits (bias 15) and 10 mantissa bits; an f32 has 1, 8 (bias 127)
// and 23.
float f16_to_f32(uint16_t half) {
    const uint32_t sign = static_cast<uint32_t>(half & 0x8000u) << 16;
    const uint32_t exponent = (half >> 10) & 0x1Fu;
    const uint32_t mantissa = half & 0x3FFu;
    if (exponent == 0) {  // zero or subnormal: mantissa * 2^-24, exact
        const float magnitude = static_cast<float>(mantissa) * 0x1p-24f;
        return std::bit_cast<float>(sign | std::bit_cast<uint32_t>(magnitude));
    }
    if (exponent == 0x1F) {  // infinity or NaN; a NaN becomes quiet, as in hardware
        const uint32_t quiet = mantissa != 0 ? 0x400000u : 0u;
        return std::bit_cast<float>(sign | 0x7F800000u | quiet | mantissa << 13);
    }
    return std::bit_cast<float>(sign | (exponent + (127 - 15)) << 23 | mantissa << 13);
}

uint16_t f32_to_f16(float value) {
    const uint32_t bits = std::bit_cast<uint32_t>(value);
    const uint32_t sign = (bits >> 16) & 0x8000u;
    const uint32_t magnitude = bits & 0x7FFFFFFFu;
    uint32_t half;
    if (magnitude > 0x7F800000u) {  // NaN: becomes quiet, keeps the top bits of its payload
        half = 0x7E00u | ((magnitude >> 13) & 0x3FFu);
    } else if (magnitude >= std::bit_cast<uint32_t>(kF16Overflow)) {
        half = 0x7C00u;
    } else if (magnitude < std::bit_cast<uint32_t>(0x1p-14f)) {
        // A subnormal f16 is a multiple of 2^-24, which is the value of the last mantissa bit of a
        // float in [0.5, 1). Adding 0.5 therefore rounds to nearest even and leaves the multiple in
        // the low bits.
        const float aligned = std::bit_cast<float>(magnitude) + 0.5f;
        half = std::bit_cast<uint32_t>(aligned) - std::bit_cast<uint32_t>(0.5f);
    } else {
        // Change the exponent bias, then round to nearest even. A carry out of the mantissa
        // correctly increments the exponent.
        const uint32_t rebiased = magnitude - ((127u - 15u) << 23);
        half = (rebiased + 0x0FFFu + ((rebiased >> 13) & 1u)) >> 13;
    }
    return static_cast<uint16_t>(sign | half);
}

}  // namespace grape::vector
