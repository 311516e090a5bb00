// Compares a copy with its source on a Qdrant server. Not thread-safe.
#pragma once

#include <optional>
#include <string>

#include "tools/grape/qdrant/pages.h"

namespace grape::cli::qdrant {

// These describe the first difference, if there is one.
std::optional<std::string> compare_counts(Copy& copy);
// Reads 100 random points of the copy from the server again.
std::optional<std::string> compare_sample(Copy& copy);

}  // namespace grape::cli::qdrant
