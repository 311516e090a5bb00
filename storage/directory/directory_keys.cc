#include "storage/directory/directory_keys.h"

#include "storage/directory/directory.h"
#include "storage/directory/directory_lock.h"

namespace grape::storage::directory {
namespace {

using base::Result;
using base::Status;
using crypto::Keyring;

Result<std::shared_ptr<Keyring>> read_keys(const base::Path& directory, const Identity& identity,
                                           std::string_view user_key) {
    if (identity.is_encrypted) {
        if (!user_key.empty()) return Keyring::open(directory, user_key);
        return Status::make_key("key: required, because ", directory, " is encrypted")
            .because(base::Reason::key_required);
    }
    if (user_key.empty()) return std::shared_ptr<Keyring>();
    return Status::make_key("key: ", directory,
                            " is not encrypted; to encrypt it, create a backup with a key");
}

}  // namespace

Result<std::shared_ptr<Keyring>> open_keys(const base::Path& directory, Identity& identity,
                                           std::string_view user_key) {
    if (user_key.empty() || identity.has_store) return read_keys(directory, identity, user_key);
    if (identity.is_encrypted) {
        GRAPE_ASSIGN(std::shared_ptr<Keyring> keys, read_keys(directory, identity, user_key));
        // A killed process may not have synced this flag. An encrypted store must not outlive it.
        GRAPE_TRY(write_identity(directory, identity));
        return keys;
    }
    GRAPE_ASSIGN(const auto store_files, base::list_directory(directory / "store", nullptr));
    if (!store_files.empty()) return read_keys(directory, identity, user_key);
    GRAPE_ASSIGN(std::shared_ptr<Keyring> keys, Keyring::create(directory, user_key));
    // A killed process may have created GRAPE without syncing its name. KEYS must not outlive it.
    GRAPE_TRY(base::sync_directory(directory, nullptr));
    GRAPE_TRY(keys->save());
    identity.is_encrypted = true;
    GRAPE_TRY(write_identity(directory, identity));
    return keys;
}

// The owner may replace and overwrite KEYS while it is being read, which looks like damage.
Status check_key(const base::Path& directory, std::string_view user_key) {
    constexpr int kAttemptsMax = 10;
    for (int attempt = 1;; ++attempt) {
        const Result<Identity> identity = read_identity(directory);
        Status status =
            identity.ok() ? read_keys(directory, *identity, user_key).status() : identity.status();
        if (status.code() != base::Code::corrupt || attempt == kAttemptsMax) return status;
    }
}

Status change_key(const base::Path& path, std::string_view user_key,
                  std::string_view new_user_key) {
    GRAPE_ASSIGN(const base::Path directory, bind_directory(path, false));
    GRAPE_ASSIGN(const std::unique_ptr<DirectoryLock> lock, lock_directory(directory));
    GRAPE_ASSIGN(const Identity identity, read_identity(directory));
    GRAPE_ASSIGN(const std::shared_ptr<Keyring> keys, read_keys(directory, identity, user_key));
    if (keys == nullptr) return read_keys(directory, identity, new_user_key).status();
    return keys->change_master_key(new_user_key);
}

}  // namespace grape::storage::directory
