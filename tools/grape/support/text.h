// String helpers. Thread-safe: no shared state.
#pragma once

#include <charconv>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "core/base/json.h"
#include "core/base/real.h"

namespace grape::cli::support {

// Joins texts and numbers; a real number keeps all its digits. Unlike a chain of +, it does not
// trigger a false -Wrestrict warning of gcc 12 at -O3.
using base::cat;

// Joins the texts of items with a separator between them.
template <typename Items, typename TextOf = std::identity>
std::string join(const Items& items, std::string_view separator, TextOf text_of = {}) {
    std::string out;
    std::string_view before;
    for (const auto& item : items) {
        out.append(before).append(std::invoke(text_of, item));
        before = separator;
    }
    return out;
}

// Returns the parts between the separators, at least one. If `quotes` is set, a separator within
// double quotes does not count.
inline std::vector<std::string> split(std::string_view text, char separator, bool quotes = false) {
    std::vector<std::string> parts = {""};
    bool quoted = false;
    for (const char c : text) {
        if (quotes && c == '"') quoted = !quoted;
        if (c == separator && !quoted) {
            parts.emplace_back();
        } else {
            parts.back().push_back(c);
        }
    }
    return parts;
}

inline std::string_view trimmed(std::string_view text) {
    const size_t first = text.find_first_not_of(" \t\r\n");
    if (first == text.npos) return {};
    return text.substr(first, text.find_last_not_of(" \t\r\n") + 1 - first);
}

// Returns nothing unless the whole text is a number of this type.
template <typename Number>
std::optional<Number> parse_number(std::string_view text) {
    Number number = 0;
    const char* const end = text.data() + text.size();
    std::from_chars_result read;
    if constexpr (std::is_floating_point_v<Number>) {
        read = base::read_real(text.data(), end, number);
    } else {
        read = std::from_chars(text.data(), end, number);
    }
    if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
    return number;
}

// The text must begin with a lower-case ASCII letter.
inline std::string capitalised(std::string text) {
    text[0] = static_cast<char>(text[0] - 'a' + 'A');
    return text;
}

// Converts ASCII letters to lower case.
inline std::string lowered(std::string_view text) {
    std::string out(text);
    for (char& c : out) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return out;
}

}  // namespace grape::cli::support
