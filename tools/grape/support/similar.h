// Suggests corrections for mistyped words. Thread-safe: no shared state.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace grape::cli::support {

// Returns the end of an error message, "; did you mean WORD?", with the known word most similar to
// `typed`, or an empty string if none is similar enough.
std::string did_you_mean(std::string_view typed, const std::vector<std::string>& known);

}  // namespace grape::cli::support
