// String helpers. Thread-safe: no shared state.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/json.h"

namespace grape::cli::support {

// Joins texts and numbers; a real number keeps all its digits. Unlike a chain of +, it does not
// trigger a false -Wrestrict warning of gcc 12 at -O3.
using base::cat;

// Joins texts with a separator between them.
template <typename Texts>
std::string join(const Texts& texts, std::string_view separator) {
    std::string out;
    std::string_view before;
    for (const auto& text : texts) {
        out.append(before).append(text);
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

// Converts ASCII letters to lower case.
inline std::string lowered(std::string_view text) {
    std::string out(text);
    for (char& c : out) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return out;
}

}  // namespace grape::cli::support
