#include "core/vector/packed.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>

#include "core/base/check.h"

namespace grape::vector {

namespace {

constexpr size_t kFactorBytes = sizeof(float), kHalfBlock = kPackedBlock / 2;
constexpr size_t kBlockBytes = 1 + kHalfBlock;
static_assert(row_bytes(Datatype::turbo4, kPackedBlock) == kFactorBytes + kBlockBytes);

// Four bits choose a step from -7 to 8. The levels are denser around zero, like the elements of
// embeddings. The largest element of a block gets the step 8; its sign is in the block's scale.
constexpr int kLowestStep = -7, kHighestStep = 8, kBend = 12;

constexpr int level_of(int step) {
    return step * ((step < 0 ? -step : step) + kBend);
}

int step_of(double level) {
    const double size = std::sqrt(kBend * kBend / 4.0 + std::fabs(level)) - kBend / 2.0;
    return std::clamp(static_cast<int>(std::lround(std::copysign(size, level))), kLowestStep,
                      kHighestStep);
}

// Returns the first element with the largest magnitude.
double largest_of(std::span<const float> values) {
    float out = 0;
    for (const float value : values) out = std::fabs(value) > std::fabs(out) ? value : out;
    return out;
}

// The next two functions return the sum of the squares of the stored integers.
double pack_blocks(std::span<const float> values, double largest, uint8_t* out) {
    double squares = 0;
    for (size_t first = 0; first < values.size(); first += kPackedBlock, out += kBlockBytes) {
        const auto block = values.subspan(first, std::min(kPackedBlock, values.size() - first));
        const double own = largest_of(block);
        const auto scale = static_cast<int>(std::lround(own / largest * INT8_MAX));
        if (scale == 0) continue;
        out[0] = static_cast<uint8_t>(scale);
        for (size_t i = 0; i < block.size(); ++i) {
            const int step = step_of(block[i] / own * level_of(kHighestStep));
            out[1 + i % kHalfBlock] |=
                static_cast<uint8_t>((step - kLowestStep) << i / kHalfBlock * 4);
            const double integer = scale * level_of(step);
            squares += integer * integer;
        }
    }
    return squares;
}

double pack_integers(std::span<const float> values, double largest, size_t bytes, uint8_t* out) {
    const double scale = (bytes == 1 ? INT8_MAX : INT16_MAX) / largest;
    double squares = 0;
    for (const float value : values) {
        const auto integer = static_cast<int16_t>(value * scale + std::copysign(0.5, value));
        *out++ = static_cast<uint8_t>(integer);
        if (bytes == 2) *out++ = static_cast<uint8_t>(integer >> 8);
        squares += static_cast<double>(integer) * integer;
    }
    return squares;
}

// The fixed length and the 16-bit products let the compiler vectorise this.
void unpack_block(const uint8_t* stored, float factor, float* out) {
    const auto scale = static_cast<int8_t>(stored[0]);
    uint8_t fields[kPackedBlock];
    for (size_t i = 0; i < kHalfBlock; ++i) {
        fields[i] = stored[1 + i] & 15;
        fields[kHalfBlock + i] = stored[1 + i] >> 4;
    }
    for (size_t i = 0; i < kPackedBlock; ++i) {
        const auto step = static_cast<int16_t>(fields[i] + kLowestStep);
        const int16_t size = std::max(step, static_cast<int16_t>(-step));
        out[i] = static_cast<int16_t>(step * (size + kBend) * scale) * factor;
    }
}

template <typename Integer>
void unpack_integers(const uint8_t* stored, float factor, std::span<float> out) {
    constexpr size_t kAtOnce = 16;
    Integer part[kAtOnce];
    size_t first = 0;
    for (; first + kAtOnce <= out.size(); first += kAtOnce) {
        std::memcpy(part, stored + first * sizeof(Integer), sizeof(part));
        for (size_t i = 0; i < kAtOnce; ++i) out[first + i] = part[i] * factor;
    }
    for (; first < out.size(); ++first) {
        std::memcpy(part, stored + first * sizeof(Integer), sizeof(Integer));
        out[first] = part[0] * factor;
    }
}

float factor_of(const uint8_t* stored) {
    float out = 0;
    std::memcpy(&out, stored, kFactorBytes);
    return out;
}

}  // namespace

void pack(std::span<const float> values, double length, Datatype type, uint8_t* out) {
    GRAPE_DCHECK(is_packed(type));
    std::memset(out, 0, row_bytes(type, values.size()));
    const double largest = std::fabs(largest_of(values));
    if (largest == 0) return;
    uint8_t* const integers = out + kFactorBytes;
    const double squares =
        type == Datatype::turbo4
            ? pack_blocks(values, largest, integers)
            : pack_integers(values, largest, type == Datatype::turbo8 ? 1 : 2, integers);
    GRAPE_DCHECK(squares > 0);
    // Stored elements must be valid input, also after the factor is rounded.
    const double integer_max = type == Datatype::turbo16  ? INT16_MAX
                               : type == Datatype::turbo8 ? INT8_MAX
                                                          : INT8_MAX * level_of(kHighestStep);
    const double factor_max = kPackedLargest / integer_max * (1 - 0x1p-19);
    // Without its last bits, the factor does not change when rounded elements are stored again.
    const auto factor = static_cast<float>(std::min(length / std::sqrt(squares), factor_max));
    const uint32_t bits = (std::bit_cast<uint32_t>(factor) + 4) & ~uint32_t{7};
    std::memcpy(out, &bits, kFactorBytes);
}

void unpack(const uint8_t* stored, Datatype type, std::span<float> out) {
    GRAPE_DCHECK(is_packed(type));
    const float factor = factor_of(stored);
    stored += kFactorBytes;
    if (type == Datatype::turbo8) return unpack_integers<int8_t>(stored, factor, out);
    if (type == Datatype::turbo16) return unpack_integers<int16_t>(stored, factor, out);
    for (size_t first = 0; first < out.size(); first += kPackedBlock, stored += kBlockBytes) {
        float last[kPackedBlock];
        const bool is_whole = first + kPackedBlock <= out.size();
        unpack_block(stored, factor, is_whole ? &out[first] : last);
        if (!is_whole) std::memcpy(&out[first], last, (out.size() - first) * sizeof(float));
    }
}

bool is_packed_zero(const uint8_t* stored) {
    return factor_of(stored) == 0;
}

}  // namespace grape::vector
