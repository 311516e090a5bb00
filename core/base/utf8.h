// Checks whether text is well-formed UTF-8 as defined by RFC 3629: no surrogates, no overlong
// forms, at most U+10FFFF. Makes text safe to show. Thread-safe: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace grape::base {

bool is_utf8(std::string_view text);

// Replaces characters that control a terminal or change the direction of text by escapes such as
// \u001b, and invalid UTF-8 by U+FFFD. JSON on one line keeps its meaning.
std::string printable(std::string_view text);

}  // namespace grape::base
