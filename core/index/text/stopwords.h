// Stop words by language, in version 1 of tokens. Thread-safe: pure functions.
#pragma once

#include <optional>
#include <string_view>

namespace grape::index::text {

// Returns lower-case words separated by spaces, or nothing if the language has no list.
std::optional<std::string_view> stopwords_of(std::string_view language);

}  // namespace grape::index::text
