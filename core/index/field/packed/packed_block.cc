#include "core/index/field/packed/packed_block.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

#include "core/base/check.h"

namespace grape::index::field::packed {
namespace {

static_assert(std::endian::native == std::endian::little);

// SSE2, NEON or the SIMD of WebAssembly, which every CPU of such a target has.
using Quad = uint32_t __attribute__((vector_size(kBlockUnitBytes)));

uint32_t low_bits(unsigned count) {
    return static_cast<uint32_t>((uint64_t{1} << count) - 1);
}

uint8_t bits_for(uint32_t number) {
    return static_cast<uint8_t>(std::bit_width(number));
}

BlockHead subtract_base(std::span<const uint32_t> numbers, uint8_t form, uint32_t* out) {
    uint32_t least = UINT32_MAX, all = 0;
    for (uint32_t i = 0; i < numbers.size(); ++i) {
        out[i] = numbers[i] - (form == BlockHead::kCounting ? i : 0);
        least = std::min(least, out[i]);
    }
    for (size_t i = 0; i < numbers.size(); ++i) all |= out[i] -= least;
    return {0, least, bits_for(all), form};
}

BlockHead subtract_previous(std::span<const uint32_t> numbers, uint32_t* out) {
    uint32_t all = 0;
    for (size_t i = 1; i < numbers.size(); ++i) all |= out[i] = numbers[i] - numbers[i - 1];
    return {0, numbers[0], bits_for(all), BlockHead::kGaps};
}

BlockHead join_halves(std::span<const uint32_t> weights, uint32_t* out) {
    uint32_t low_min = UINT16_MAX, low_max = 0, high_min = UINT16_MAX, spacing = UINT8_MAX, all = 0;
    for (const uint32_t each : weights) {
        low_min = std::min(low_min, each & UINT16_MAX);
        low_max = std::max(low_max, each & UINT16_MAX);
        high_min = std::min(high_min, each >> 16);
        // A stored frequency can be below the true one, so a large one gives no limit.
        const uint32_t frequency = each & UINT16_MAX,
                       length = frequency < BlockHead::kAnyFrequency ? each >> 16 : 0;
        if (length < 2 * spacing * frequency) spacing = length / frequency / 2;
    }
    const uint8_t shift = bits_for(low_max - low_min);
    for (size_t i = 0; i < weights.size(); ++i)
        all |= out[i] = ((weights[i] & UINT16_MAX) - low_min) | ((weights[i] >> 16) - high_min)
                                                                    << shift;
    return {0,
            low_min | high_min << 16,
            bits_for(all),
            static_cast<uint8_t>(BlockHead::kPairs + shift),
            static_cast<uint8_t>(std::min<uint32_t>(low_max, BlockHead::kAnyFrequency)),
            static_cast<uint8_t>(spacing)};
}

template <typename Numbers>
Numbers split_halves(Numbers packed, unsigned shift) {
    return (packed & low_bits(shift)) + (packed >> shift << 16);
}

// The word of a lane that follows is one unit further. Two shifts avoid one by 32 bits.
template <typename Numbers>
Numbers take_bits(const uint8_t* lane, size_t bit, uint32_t mask) {
    Numbers low, high;
    std::memcpy(&low, lane + bit / 32 * kBlockUnitBytes, sizeof(low));
    std::memcpy(&high, lane + (bit / 32 + 1) * kBlockUnitBytes, sizeof(high));
    const auto shift = static_cast<unsigned>(bit % 32);
    return (low >> shift | high << 1 << (31 - shift)) & mask;
}

// Adds the lanes before it to each lane.
Quad running_sums(Quad gaps) {
#if __has_builtin(__builtin_shufflevector)
    gaps += __builtin_shufflevector(gaps, Quad{}, 4, 0, 1, 2);
    return gaps + __builtin_shufflevector(gaps, Quad{}, 4, 5, 0, 1);
#else
    gaps += Quad{0, gaps[0], gaps[1], gaps[2]};
    return gaps + Quad{0, 0, gaps[0], gaps[1]};
#endif
}

// Returns the rows of the next four gaps. Each lane of `before` has the last row so far.
Quad add_gaps(Quad gaps, Quad& before) {
    const Quad rows = running_sums(gaps) + before;
    before = Quad{} + rows[3];
    return rows;
}

// Rankings unpack many whole blocks of small gaps, so each width gets code with constant shifts.
template <unsigned kBits>
void unpack_gaps(const uint8_t* data, uint32_t base, uint32_t* out) {
    Quad before = Quad{} + base;
#ifndef __OPTIMIZE_SIZE__
#pragma GCC unroll 32
#endif
    for (unsigned i = 0; i < kBlockNumbers; i += 4) {
        const unsigned bit = i / 4 * kBits;
        Quad low, high = {};
        std::memcpy(&low, data + bit / 32 * kBlockUnitBytes, sizeof(low));
        if (bit % 32 + kBits > 32)
            std::memcpy(&high, data + (bit / 32 + 1) * kBlockUnitBytes, sizeof(high));
        const Quad gaps = (low >> bit % 32 | high << (32 - bit % 32) % 32) & low_bits(kBits);
        const Quad rows = add_gaps(gaps, before);
        std::memcpy(out + i, &rows, sizeof(rows));
    }
}

constexpr auto kGapUnpackers = []<unsigned... kBits>(std::integer_sequence<unsigned, kBits...>) {
    return std::array{&unpack_gaps<kBits>...};
}
(std::make_integer_sequence<unsigned, 13>());

}  // namespace

void BlockHead::append_to(std::string& out) const {
    for (const uint32_t each : {offset_units, base}) base::append_le(out, each);
    for (const uint8_t each : {bits, form, frequency_max, spacing_min}) base::append_le(out, each);
}

BlockHead pack_block(std::span<const uint32_t> numbers, Packing packing, std::string& out) {
    GRAPE_DCHECK(!numbers.empty() && numbers.size() <= kBlockNumbers);
    uint32_t small[kBlockNumbers] = {}, words[kBlockNumbers + 4] = {};
    const bool ascends = std::ranges::adjacent_find(numbers, std::greater_equal()) == numbers.end();
    const BlockHead head =
        packing == Packing::weights ? join_halves(numbers, small)
        : packing == Packing::postings && ascends
            ? subtract_previous(numbers, small)
            : subtract_base(numbers, ascends ? BlockHead::kCounting : BlockHead::kPlain, small);
    for (size_t i = 0, bit = 0; i < numbers.size(); i += 4, bit += head.bits) {
        for (size_t lane = 0; lane < 4; ++lane) {
            words[bit / 32 * 4 + lane] |= small[i + lane] << bit % 32;
            words[bit / 32 * 4 + 4 + lane] = small[i + lane] >> 1 >> (31 - bit % 32);
        }
    }
    out.append(reinterpret_cast<const char*>(words), head.size_bytes(numbers.size()));
    return head;
}

void unpack_block(const BlockHead& head, const uint8_t* data, size_t count, uint32_t* out) {
    GRAPE_DCHECK(head.is_sound() && count <= kBlockNumbers);
    const auto unpack = [&, bits = head.bits, mask = low_bits(head.bits)](auto finish) {
        for (size_t i = 0, bit = 0; i < count; i += 4, bit += bits) {
            const Quad numbers = finish(take_bits<Quad>(data, bit, mask));
            std::memcpy(out + i, &numbers, sizeof(numbers));
        }
    };
    Quad added = Quad{} + head.base;
    if (head.form == BlockHead::kGaps) {
        if (count == kBlockNumbers && head.bits < kGapUnpackers.size())
            return kGapUnpackers[head.bits](data, head.base, out);
        unpack([&added](Quad gaps) { return add_gaps(gaps, added); });
    } else if (head.form >= BlockHead::kPairs) {
        unpack([&, shift = unsigned{head.form} - BlockHead::kPairs](Quad each) {
            return split_halves(each, shift) + added;
        });
    } else {
        const uint32_t step = head.form == BlockHead::kCounting ? 1 : 0;
        added += (Quad{0, 1, 2, 3} - 4) * step;
        unpack([&](Quad each) { return each + (added += 4 * step); });
    }
}

uint32_t unpack_number(const BlockHead& head, const uint8_t* data, size_t position) {
    GRAPE_DCHECK(head.is_sound() && head.form != BlockHead::kGaps);
    const auto packed = take_bits<uint32_t>(data + position % 4 * sizeof(uint32_t),
                                            position / 4 * head.bits, low_bits(head.bits));
    if (head.form >= BlockHead::kPairs)
        return head.base + split_halves(packed, unsigned{head.form} - BlockHead::kPairs);
    return head.base + packed +
           (head.form == BlockHead::kCounting ? static_cast<uint32_t>(position) : 0);
}

}  // namespace grape::index::field::packed
