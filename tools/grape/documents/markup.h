// Finds the headings in Markdown and other plain text. Removes front matter, comments, HTML tags,
// link targets and embedded files. The time is linear in the size of the text. Thread-safe: no
// shared state.
#pragma once

#include <string_view>

#include "tools/grape/documents/kind.h"
#include "tools/grape/documents/splitter.h"

namespace grape::cli::documents {

// `text` is UTF-8 with \n as its line end.
void read_markup(std::string_view text, Kind kind, Splitter& out);

}  // namespace grape::cli::documents
