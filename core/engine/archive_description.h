// Lists and verifies an archive, as docs/archive.md describes it. Thread-safe: no shared state.
#pragma once

#include <string>

#include "core/base/result.h"

namespace grape::engine::archive {

// Returns JSON with the moments of an archive, and if it `verifies`, with its damage.
base::Result<std::string> describe(const std::string& address, const std::string& user_key,
                                   bool verifies);

}  // namespace grape::engine::archive
