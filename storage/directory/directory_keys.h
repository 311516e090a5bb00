// Connects a database directory with its keys. An empty `user_key` means no encryption. The
// functions return Code::key if it does not fit the database. Thread-safe.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "core/base/path.h"
#include "core/base/result.h"
#include "storage/crypto/keyring.h"
#include "storage/directory/directory_format.h"

namespace grape::storage::directory {

// Returns the keys of the database, or null if it is not encrypted. Encrypts a database that has no
// store yet, and updates `identity` then. The caller must hold the lock.
base::Result<std::shared_ptr<crypto::Keyring>> open_keys(const base::Path& directory,
                                                         Identity& identity,
                                                         std::string_view user_key);
// For a database that another process has open.
base::Status check_key(const base::Path& directory, std::string_view user_key);
// Encrypts the keys of a closed database with another key.
base::Status change_key(const base::Path& directory, std::string_view user_key,
                        std::string_view new_user_key);

}  // namespace grape::storage::directory
