// Recognises the directory of a database of version 0.1, and replaces its folders by those of a
// copy in the current format. The copy is written to the folder GRAPE.upgrade inside it.
//
//   old        GRAPE has no flags. The original is untouched, and any copy is discarded.
//    |         The copy is written, synced and verified. Then GRAPE gets the flag `has_store`.
//   replacing  Version 0.1 refuses the directory. The folders of the copy count.
//    |         `files` and then `store` are replaced by those of the copy.
//   current
//
// Not thread-safe: the caller must hold the lock of the directory.
#pragma once

#include <functional>

#include "core/base/path.h"
#include "storage/directory/directory_format.h"

namespace grape::storage::old_data {

// Whether the directory is in the state `old` or `replacing`.
base::Result<bool> needs_upgrade(const base::Path& path, const directory::Identity& identity);

// Creates and verifies a database with the same id in a new directory.
using WriteCopy = std::function<base::Status(const base::Path& copy)>;

// Takes a directory from any state to `current`, and updates `identity`. Returns Code::busy if
// version 0.1 has it open, and Code::readonly if it needs an upgrade but the path is read-only.
base::Status upgrade_directory(const base::Path& path, directory::Identity& identity,
                               const WriteCopy& write_copy);

}  // namespace grape::storage::old_data
