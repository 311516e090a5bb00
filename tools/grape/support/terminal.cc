#include "tools/grape/support/terminal.h"

#include <utf8proc.h>

#include <algorithm>

namespace grape::cli::support {
namespace {

// Removes the first character of `text`, which must not be empty. Returns the number of its
// columns. An invalid byte takes one.
size_t take_character(std::string_view& text) {
    const auto* bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
    utf8proc_int32_t code = 0;
    const utf8proc_ssize_t size =
        utf8proc_iterate(bytes, static_cast<utf8proc_ssize_t>(text.size()), &code);
    text.remove_prefix(size > 0 ? static_cast<size_t>(size) : 1);
    return size > 0 ? static_cast<size_t>(utf8proc_charwidth(code)) : 1;
}

// Returns the length of the longest beginning of `text` that takes at most `columns` columns.
size_t fitting(std::string_view text, size_t columns) {
    size_t width = 0;
    for (std::string_view rest = text; !rest.empty();) {
        const size_t at = text.size() - rest.size();
        width += take_character(rest);
        if (width > columns) return at;
    }
    return text.size();
}

}  // namespace

size_t display_width(std::string_view text) {
    size_t width = 0;
    while (!text.empty()) width += take_character(text);
    return width;
}

std::string cut(std::string_view text, size_t columns) {
    if (fitting(text, columns) == text.size()) return std::string(text);
    return std::string(text.substr(0, fitting(text, columns - 1))) + "\u2026";
}

std::vector<std::string_view> wrapped(std::string_view text, size_t columns) {
    std::vector<std::string_view> lines;
    while (!text.empty()) {
        size_t end = fitting(text, columns);
        const size_t space = end == text.size() ? text.npos : text.rfind(' ', end);
        if (space != text.npos && space > text.find_first_not_of(' ')) end = space;
        lines.push_back(text.substr(0, end));
        text.remove_prefix(std::min(text.find_first_not_of(' ', end), text.size()));
    }
    return lines;
}

}  // namespace grape::cli::support
