// The header of a field section, and the offsets of its parts. The reader
// (field_section.cc) and the writer (field_writer.cc) share this code.
//
// Invariants: the layout is a file format, described in docs/formats/field_section.md.
//
// Thread-safe: pure functions.
#pragma once

#include <array>
#include <optional>
#include <string>

#include "core/index/field/field_kind.h"
#include "core/index/field/packed/packed_block.h"
#include "core/index/field/uuid_spellings.h"

namespace grape::index::field {

// The decoded header. The members are in the order of the file.
struct FieldHeader {
    static constexpr size_t kCountBuckets = 30;

    bool is_packed = true;  // false in the format of version 0.4
    FieldKind kind = FieldKind::keyword;
    VersionInterval interval;
    uint64_t rows = 0;      // including rows without a value
    uint64_t values = 0;    // distinct values
    uint64_t postings = 0;  // pairs of value and row
    uint64_t forward = 0;   // ordinals in the forward column
    uint64_t key_bytes = 0;
    uint32_t rows_with_values = 0;
    uint32_t keys_per_row_max = 0;
    uint32_t nulls = 0, empties = 0, others = 0, severals = 0;  // numbers of rows
    uint32_t fences = 0, fence_bytes = 0;
    // Number of rows by values_count: 0, 1, 2-3, 4-7 and so on. Rows with has_several are left out.
    std::array<uint32_t, kCountBuckets> counts{};
    uint64_t text_length = 0;  // for text: the sum of the rows' lengths, each after round_count()
    UuidSpellings uuid_spellings = 0;  // for keywords

    // Such a section stores no forward offsets.
    bool has_one_key_each() const { return is_packed && forward == rows && keys_per_row_max <= 1; }
};

// The parts that consist of numbers, in the order of the file.
enum class NumberPart : uint8_t { postings, weights, rows, facts, forward };
inline constexpr std::array kNumberParts = {NumberPart::postings, NumberPart::weights,
                                            NumberPart::rows, NumberPart::facts,
                                            NumberPart::forward};

constexpr packed::Packing packing_of(NumberPart part) {
    if (part == NumberPart::postings) return packed::Packing::postings;
    return part == NumberPart::weights ? packed::Packing::weights : packed::Packing::column;
}
constexpr uint64_t blocks_for(uint64_t numbers) {
    return (numbers + packed::kBlockNumbers - 1) / packed::kBlockNumbers;
}

// Where such a part is. Its directory follows its blocks.
struct NumberPlace {
    uint64_t count = 0, at = 0, heads_at = 0;
};
using NumberPlaces = std::array<NumberPlace, kNumberParts.size()>;

inline constexpr size_t kFieldHeaderBytes = 256;
inline constexpr size_t kFieldTrailerBytes = kNumberParts.size() * sizeof(uint64_t);
static_assert(kFieldTrailerBytes >= packed::kBlockSlackBytes);
inline constexpr size_t kFieldAlignment = 64;  // of the start of a section
inline constexpr size_t kPartAlignment = 8;
// A fence is a key that is kept in memory to shorten binary searches. Keys longer than this are
// never chosen as fences.
inline constexpr size_t kFenceKeyBytesMax = 256;
inline constexpr uint32_t kFencesMax = 128;

std::string encode_field_header(const FieldHeader& header);
// Returns nullopt if the bytes are not a valid header. The counts in a valid header are small
// enough that the sums in FieldLayout cannot overflow.
std::optional<FieldHeader> decode_field_header(std::string_view bytes);
// Whether the bytes are a header of a version that is too old to read.
bool is_outdated_field_header(std::string_view bytes);

constexpr size_t offset_width(uint64_t total) {
    return total > UINT32_MAX ? 8 : 4;
}

// The offset of each part, relative to the start of the section.
struct FieldLayout {
    // The trailer has the size of the blocks of each packed part.
    explicit FieldLayout(const FieldHeader& header, std::string_view trailer = {});
    uint64_t fences, key_offsets, keys, posting_offsets, forward_offsets = 0, end;
    NumberPlaces numbers;
};

// The index into FieldHeader::counts for a row with this number of values.
size_t count_bucket(uint32_t values_count);
// Adds a row with `keys` ordinals in the forward column to the counts of the header.
void count_row(FieldHeader& header, const FieldFacts& facts, uint64_t keys);

}  // namespace grape::index::field
