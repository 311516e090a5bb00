// Packs up to 128 numbers with as few bits as they need (docs/formats/field_section.md). Number i
// belongs to lane i mod 4, so one vector instruction unpacks four of them.
//
// Invariants: unpacking accepts any bytes with a head for which is_sound() is true. It may read
// kBlockSlackBytes beyond the block.
//
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "core/base/bytes.h"

namespace grape::index::field::packed {

inline constexpr size_t kBlockNumbers = 128, kBlockUnitBytes = 16, kBlockSlackBytes = 32;
inline constexpr size_t kBlockHeadBytes = 12;

// What the numbers are, which decides the forms that their blocks can have.
enum class Packing : uint8_t { column, postings, weights };

// The entry of a block in the directory of its part.
struct BlockHead {
    // What is added to a packed number: the base, the base and its position, or the number before.
    // From kPairs on, it has two halves, and `form - kPairs` bits belong to the lower one.
    static constexpr uint8_t kPlain = 0, kCounting = 1, kGaps = 2, kPairs = 16;
    static constexpr uint8_t kAnyFrequency = 255;

    uint32_t offset_units = 0, base = 0;
    uint8_t bits = 0, form = kPlain;
    // The block maxima of weights: no token is more frequent, and its row has at least twice
    // `spacing_min` tokens for each occurrence.
    uint8_t frequency_max = 0, spacing_min = 0;

    static BlockHead load(const uint8_t* from) {
        return {base::load_le<uint32_t>(from),
                base::load_le<uint32_t>(from + 4),
                from[8],
                from[9],
                from[10],
                from[11]};
    }
    void append_to(std::string& out) const;
    bool is_sound() const { return bits <= 32 && form <= kPairs + 16; }
    size_t size_bytes(size_t count) const {
        return ((count + 3) / 4 * bits + 31) / 32 * kBlockUnitBytes;
    }
    bool operator==(const BlockHead&) const = default;
};

// Appends the block to `out`, and returns its head without an offset. Postings that ascend always
// get the form kGaps, so the base is their first row.
BlockHead pack_block(std::span<const uint32_t> numbers, Packing packing, std::string& out);
// `out` needs room for `count` numbers, rounded up to a multiple of 4.
void unpack_block(const BlockHead& head, const uint8_t* data, size_t count, uint32_t* out);
// Not for the form kGaps.
uint32_t unpack_number(const BlockHead& head, const uint8_t* data, size_t position);

}  // namespace grape::index::field::packed
