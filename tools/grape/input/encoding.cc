#include "tools/grape/input/encoding.h"

#include <algorithm>

#include "core/base/utf8.h"

namespace grape::cli::input {
namespace {

void append_character(uint32_t code, std::string& out) {
    const int following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    constexpr uint32_t kMarks[] = {0, 0xC0, 0xE0, 0xF0};
    out += static_cast<char>(kMarks[following] | code >> 6 * following);
    for (int i = following - 1; i >= 0; --i)
        out += static_cast<char>(0x80 | (code >> 6 * i & 0x3F));
}

bool is_outside_ascii(char byte) {
    return static_cast<uint8_t>(byte) >= 0x80;
}

}  // namespace

const char* name_of(Encoding encoding) {
    return encoding == Encoding::utf8          ? "UTF-8"
           : encoding == Encoding::windows1252 ? "Windows-1252"
                                               : "UTF-16";
}

Encoding encoding_of_start(std::string_view start) {
    if (start.size() < 2 || (start[0] == 0 && start[1] == 0)) return Encoding::utf8;
    if (start.starts_with("\xFF\xFE") || start[1] == 0) return Encoding::utf16_little;
    return start.starts_with("\xFE\xFF") || start[0] == 0 ? Encoding::utf16_big : Encoding::utf8;
}

// Western texts have short runs of bytes outside ASCII, and these are rarely valid UTF-8.
Encoding encoding_of_file(const InputFile& file) {
    constexpr size_t kPartBytes = 1u << 18, kWesternRunMax = 3;
    std::string part, run;
    bool has_invalid = false;
    for (uint64_t offset = 0; offset <= file.size_bytes(); offset += kPartBytes) {
        part.resize(
            static_cast<size_t>(std::min<uint64_t>(kPartBytes, file.size_bytes() - offset)));
        file.read_at(offset, part.data(), part.size());
        if (offset == 0 && encoding_of_start(part) != Encoding::utf8)
            return encoding_of_start(part);
        if (part.size() < kPartBytes) part += '\n';
        for (const char byte : part) {
            if (is_outside_ascii(byte)) {
                run += byte;
                if (run.size() > kWesternRunMax) return Encoding::utf8;
            } else if (!run.empty()) {
                if (base::is_utf8(run)) return Encoding::utf8;
                has_invalid = true;
                run.clear();
            }
        }
    }
    return has_invalid ? Encoding::windows1252 : Encoding::utf8;
}

void Decoder::convert(std::string& text, size_t first) {
    if (encoding_ == Encoding::utf8) return;
    const bool is_end = text.size() == first;
    const std::string bytes = rest_ + text.substr(first);
    text.resize(first);
    const auto byte_at = [&bytes](size_t i) { return uint32_t{static_cast<uint8_t>(bytes[i])}; };
    if (encoding_ == Encoding::windows1252) {
        // The characters from 0x80 on that differ from Unicode's. Surrogates stand for unused ones.
        constexpr uint32_t kOwn[] = {
            0x20AC, 0xD800, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160,
            0x2039, 0x0152, 0xD800, 0x017D, 0xD800, 0xD800, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022,
            0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0xD800, 0x017E, 0x0178};
        for (size_t i = 0; i < bytes.size(); ++i)
            append_character(
                byte_at(i) - 0x80 < std::size(kOwn) ? kOwn[byte_at(i) - 0x80] : byte_at(i), text);
        return;
    }
    const size_t high = encoding_ == Encoding::utf16_little ? 1 : 0;
    const auto unit_at = [&](size_t i) { return byte_at(i + high) << 8 | byte_at(i + 1 - high); };
    size_t next = 0;
    for (; next + 2 <= bytes.size(); next += 2) {
        uint32_t code = unit_at(next);
        if (code >> 10 == 0xD800 >> 10) {
            if (next + 4 > bytes.size()) break;
            if (unit_at(next + 2) >> 10 == 0xDC00 >> 10) {
                next += 2;
                code = 0x10000 + ((code & 0x3FF) << 10 | (unit_at(next) & 0x3FF));
            }
        }
        append_character(code, text);
    }
    rest_ = bytes.substr(next);
    if (is_end && !rest_.empty()) text += '\xFF';
    if (is_end) rest_.clear();
}

}  // namespace grape::cli::input
