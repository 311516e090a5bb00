// Each round changes the signs of some values and then applies the Walsh-Hadamard transformation,
// which needs a power of two. The rounds alternate between the first `block_` values and the last
// ones, which overlap because `block_` is more than half of the size. If they overlap only a
// little, an additional step mixes them.
#include "core/vector/codes/rotation.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>

#include "core/vector/codes/code_distance.h"

namespace grape::vector::codes {
namespace {

constexpr size_t kRounds = 4;

// A pseudo-random bit for each number (splitmix64 by S. Vigna, public domain). Stored codes depend
// on it, so it must not change.
bool flips(uint64_t number) {
    number = (number + 1) * 0x9E3779B97F4A7C15u;
    number = (number ^ number >> 30) * 0xBF58476D1CE4E5B9u;
    number = (number ^ number >> 27) * 0x94D049BB133111EBu;
    return (number >> 63) != 0;
}

// Rotates each pair of a value in the first half and one in the second half by 45 degrees.
void mix_halves(std::span<float> values) {
    constexpr float kScale = 0.70710678F;
    const size_t half = values.size() / 2;
    for (size_t i = 0; i < half; ++i) {
        const float a = values[i], b = values[half + i];
        values[i] = (a + b) * kScale;
        values[half + i] = (a - b) * kScale;
    }
}

}  // namespace

Rotation::Rotation(size_t size)
    : size_(size), block_(std::bit_floor(size)), factors_(block_ * kRounds) {
    const float scale = 1 / std::sqrt(static_cast<float>(block_));
    for (size_t i = 0; i < factors_.size(); ++i) factors_[i] = flips(i) ? -scale : scale;
}

// The kernel is much faster with values that are aligned.
void Rotation::apply(std::span<float> values) const {
    constexpr size_t kCopiedMax = 2048;
    if (size_ > kCopiedMax) return apply_in_place(values);
    alignas(kCodeLineBytes) float copy[kCopiedMax];
    std::copy_n(values.begin(), size_, copy);
    apply_in_place({copy, size_});
    std::copy_n(copy, size_, values.begin());
}

void Rotation::apply_in_place(std::span<float> values) const {
    const Hadamard transform = hadamard_kernel();
    for (size_t round = 0; round < kRounds; ++round) {
        const size_t first = round % 2 == 0 ? 0 : size_ - block_;
        transform(values.data() + first, factors_.data() + round * block_, block_);
        if (round == 1 && 8 * size_ > 13 * block_) mix_halves(values.first(size_));
    }
}

}  // namespace grape::vector::codes
