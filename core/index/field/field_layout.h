// The encoded header of a field section, and the offsets of its parts. The reader
// (field_section.cc) and the writer (field_writer.cc) share this code.
//
// Invariants: the layout is a file format, described in docs/formats/field_section.md.
//
// Thread-safe: pure functions.
#pragma once

#include <optional>
#include <string>

#include "core/index/field/field_section.h"

namespace grape::index::field {

inline constexpr size_t kFieldHeaderBytes = 256;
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
// Whether the bytes are a header of an earlier version of the format.
bool is_outdated_field_header(std::string_view bytes);

constexpr size_t offset_width(uint64_t total) {
    return total > UINT32_MAX ? 8 : 4;
}

// The offset of each part, relative to the start of the section.
struct FieldLayout {
    explicit FieldLayout(const FieldHeader& header);
    uint64_t fences, key_offsets, keys, posting_offsets, postings, weights, rows, facts,
        forward_offsets, forward, end;
};

// The index into FieldHeader::counts for a row with this number of values.
size_t count_bucket(uint32_t values_count);
// Adds a row with `keys` ordinals in the forward column to the counts of the header.
void count_row(FieldHeader& header, const FieldFacts& facts, uint64_t keys);

}  // namespace grape::index::field
