#include "tools/grape/support/terminal.h"

#include <sys/ioctl.h>
#include <unistd.h>
#include <utf8proc.h>

namespace grape::cli::support {
namespace {

constexpr size_t kColumnsDefault = 80;

// Reads the first character of `text`, which must not be empty. Returns its size in bytes and sets
// `code` to -1 if it is invalid.
size_t read_character(std::string_view text, utf8proc_int32_t& code) {
    const auto* bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
    const utf8proc_ssize_t size =
        utf8proc_iterate(bytes, static_cast<utf8proc_ssize_t>(text.size()), &code);
    if (size > 0) return static_cast<size_t>(size);
    code = -1;
    return 1;
}

// Returns the length of the longest beginning of `text` that takes at most `columns` columns.
size_t fitting(std::string_view text, size_t columns) {
    size_t at = 0;
    while (at < text.size()) {
        utf8proc_int32_t code = 0;
        const size_t size = read_character(text.substr(at), code);
        const auto width = static_cast<size_t>(code < 0 ? 1 : utf8proc_charwidth(code));
        if (width > columns) break;
        columns -= width;
        at += size;
    }
    return at;
}

}  // namespace

size_t terminal_columns(int descriptor) {
    if (::isatty(descriptor) == 0) return 0;
    struct winsize size = {};
    if (::ioctl(descriptor, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return kColumnsDefault;
    return size.ws_col;
}

size_t display_width(std::string_view text) {
    size_t width = 0;
    while (!text.empty()) {
        utf8proc_int32_t code = 0;
        text.remove_prefix(read_character(text, code));
        width += static_cast<size_t>(code < 0 ? 1 : utf8proc_charwidth(code));
    }
    return width;
}

std::string cut(std::string_view text, size_t columns) {
    if (fitting(text, columns) == text.size()) return std::string(text);
    return std::string(text.substr(0, fitting(text, columns - 1))) + "\u2026";
}

}  // namespace grape::cli::support
