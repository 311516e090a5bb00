// Prepares text for a terminal. Thread-safe: no shared state.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace grape::cli::support {

// Returns the number of columns that the text takes: 2 for each Chinese character, for example. The
// text must not contain control characters.
size_t display_width(std::string_view text);
// Returns the text if it takes at most `columns` columns, else its beginning with an ellipsis.
std::string cut(std::string_view text, size_t columns);
// Breaks the text into lines of at most `columns` columns, at spaces if possible. `columns` must be
// at least 2.
std::vector<std::string_view> wrapped(std::string_view text, size_t columns);

}  // namespace grape::cli::support
