// The lock of tools that only read a database directory. storage/disk.h has the exclusive lock.
// Thread-safe.
#pragma once

#include <memory>
#include <string>

#include "storage/disk.h"

namespace grape::storage {

// While the lock is held, the database cannot be opened, but other tools can read it.
// Returns Code::busy if it is open. Needs no permission to write.
base::Result<std::unique_ptr<DirectoryLock>> take_read_lock(const std::string& directory);

}  // namespace grape::storage
