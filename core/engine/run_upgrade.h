// Upgrades a database of version 0.1 while it is being opened (docs/upgrading.md). Not thread-safe:
// the caller must hold the lock of the directory.
#pragma once

#include "core/engine/database.h"
#include "storage/directory/directory_format.h"

namespace grape::engine {

// Replaces the folders `store` and `files`, and updates `identity`. Leaves other databases alone.
base::Status upgrade_if_old(const base::Path& path, const OpenOptions& options,
                            storage::directory::Identity& identity);

}  // namespace grape::engine
