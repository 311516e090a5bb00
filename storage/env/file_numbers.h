// Gives the files of a store numbers that no copy of it uses. Copies that are opened separately
// would otherwise write different files with the same names, and a mixture of them could look like
// an intact store. So each opening skips a random amount of numbers.
//
// Not thread-safe: for the thread that opens the store.
#pragma once

#include <string>

#include "storage/env/env_context.h"

namespace grape::storage::env {

// Returns the contents of a manifest, and after them a record that tells LevelDB the next number.
// Sets `context.first_number`. With `context.forgets_keys`, that record also replaces the keys at
// which the last compactions ended, so that LevelDB does not copy them to the next manifest.
base::Result<std::string> read_manifest_with_gap(EnvContext& context, const std::string& name);

}  // namespace grape::storage::env
