// Commands of version 0.1 that have other names today (docs/upgrading.md). Thread-safe.
#pragma once

#include <string>
#include <vector>

namespace grape::cli {

// Rewrites `drop-index` to `delete-index`, and `inspect --plan COLLECTION` to `explain`. `words`
// start with the name of the command.
void replace_deprecated_command(std::vector<std::string>& words);

}  // namespace grape::cli
