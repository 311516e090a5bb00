// The lock of tools that only read a database directory. storage/disk.h has the exclusive lock.
// Thread-safe.
#pragma once

#include <string>

#include "core/base/file.h"

namespace grape::storage {

// While the returned file is open, the database cannot be opened, but other tools can read it.
// Returns Code::busy if it is open. Needs no permission to write.
base::Result<base::File> take_read_lock(const std::string& directory);

}  // namespace grape::storage
