#include "core/base/utf8.h"

#include <cstring>

#include <cstddef>
#include <cstdint>

#include "core/base/bytes.h"

namespace grape::base {
namespace {

// Returns the length of the first sequence in `text`, or 0 if it is malformed (RFC 3629).
inline size_t sequence_length(std::string_view text) {
    const auto byte = [&](size_t i) { return static_cast<uint8_t>(text[i]); };
    const auto tail = [&](size_t i, uint8_t low = 0x80, uint8_t high = 0xBF) {
        return i < text.size() && byte(i) >= low && byte(i) <= high;
    };
    const uint8_t first = byte(0);
    if (first < 0x80) return 1;
    if (first >= 0xC2 && first <= 0xDF) return tail(1) ? 2 : 0;
    if (first >= 0xE0 && first <= 0xEF) {
        const uint8_t low = first == 0xE0 ? 0xA0 : 0x80;
        const uint8_t high = first == 0xED ? 0x9F : 0xBF;
        return tail(1, low, high) && tail(2) ? 3 : 0;
    }
    if (first >= 0xF0 && first <= 0xF4) {
        const uint8_t low = first == 0xF0 ? 0x90 : 0x80;
        const uint8_t high = first == 0xF4 ? 0x8F : 0xBF;
        return tail(1, low, high) && tail(2) && tail(3) ? 4 : 0;
    }
    return 0;
}

uint32_t code_point_of(std::string_view sequence) {
    uint32_t code = static_cast<uint8_t>(sequence[0]) & (0xFFu >> sequence.size());
    for (const char each : sequence.substr(1))
        code = code << 6 | (static_cast<uint8_t>(each) & 0x3Fu);
    return code;
}

// Control characters, line separators, and the characters with Unicode's property Bidi_Control.
bool needs_escape(uint32_t code) {
    return code < 0x20 || (code >= 0x7F && code < 0xA0) || code == 0x061C || code == 0x200E ||
           code == 0x200F || (code >= 0x2028 && code <= 0x202E) ||
           (code >= 0x2066 && code <= 0x2069);
}

}  // namespace

bool is_utf8(std::string_view text) {
    constexpr uint64_t kNotAscii = 0x8080'8080'8080'8080;
    while (!text.empty()) {
        // Most text is ASCII, so check many bytes at a time.
        for (uint64_t words[4]; text.size() > sizeof(words); text.remove_prefix(sizeof(words))) {
            std::memcpy(words, text.data(), sizeof(words));
            if (((words[0] | words[1] | words[2] | words[3]) & kNotAscii) != 0) break;
        }
        if (text.size() >= 8 && (load_le<uint64_t>(text.data()) & kNotAscii) == 0) {
            text.remove_prefix(8);
            continue;
        }
        const size_t length = sequence_length(text);
        if (length == 0) return false;
        text.remove_prefix(length);
    }
    return true;
}

std::string printable(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    while (!text.empty()) {
        const std::string_view sequence = text.substr(0, sequence_length(text));
        text.remove_prefix(sequence.empty() ? 1 : sequence.size());
        if (sequence.empty()) {
            out += "\uFFFD";
        } else if (const uint32_t code = code_point_of(sequence); needs_escape(code)) {
            out += "\\u";
            for (int shift = 12; shift >= 0; shift -= 4)
                out += "0123456789abcdef"[code >> shift & 15];
        } else {
            out += sequence;
        }
    }
    return out;
}

}  // namespace grape::base
