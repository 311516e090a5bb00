// Appends payload values in binary form (docs/formats/payload.md).
// Thread-safe: pure functions.
#pragma once

#include <algorithm>
#include <bit>
#include <span>
#include <string>

#include "core/payload/payload_format.h"

namespace grape::payload {

inline void append_tag(std::string& out, unsigned tag) {
    out.push_back(static_cast<char>(tag));
}

inline void append_offset(std::string& out, uint64_t offset, uint8_t bits) {
    char raw[8];
    base::store_le(raw, offset);
    out.append(raw, size_t{1} << bits);
}

// Appends the tag and count of an array or object. The offset tables must follow.
inline void append_head(std::string& out, PayloadTag tag, size_t count, uint8_t bits) {
    append_tag(out, tag | bits);
    append_offset(out, count, bits);
}

// Appends an array or object. `ends` has the end of each key, then of each value.
inline void append_container(std::string& out, PayloadTag tag, std::span<const size_t> ends,
                             std::string_view keys, std::string_view values) {
    const size_t count = tag == kTagObject ? ends.size() / 2 : ends.size();
    const uint8_t bits = offset_bits(std::max({count, keys.size(), values.size()}));
    const size_t width = size_t{1} << bits, before = out.size();
    out.resize(before + 1 + (1 + ends.size()) * width + keys.size() + values.size());
    char* at = out.data() + before;
    const auto put = [&at, width](uint64_t number) {
        for (size_t i = 0; i < width; ++i) *at++ = static_cast<char>(number >> 8 * i);
    };
    *at++ = static_cast<char>(tag | bits);
    put(count);
    for (const size_t end : ends) put(end);
    std::ranges::copy(values, std::ranges::copy(keys, at).out);
}

inline void append_integer(std::string& out, int64_t value) {
    const uint8_t bits = integer_bits(value);
    append_tag(out, kTagInteger | bits);
    append_offset(out, static_cast<uint64_t>(value), bits);
}

inline void append_unsigned(std::string& out, uint64_t value) {
    if (value >> 63 == 0) return append_integer(out, static_cast<int64_t>(value));
    append_tag(out, kTagUnsigned);
    base::append_le(out, value);
}

inline void append_real(std::string& out, double value) {
    append_tag(out, kTagReal);
    base::append_le(out, std::bit_cast<uint64_t>(value));
}

inline void append_text(std::string& out, std::string_view text) {
    append_tag(out, kTagString);
    out.append(text);
}

}  // namespace grape::payload
