// Functions that open the parts of a database directory:
//
//   GRAPE      format version and database id; locked while the database is open
//              (docs/formats/directory.md)
//   KEYS       only in an encrypted database (storage/crypto/keyring.h)
//   store/     LevelDB, which accesses its files through storage/env/
//   files/     blob files (000017.vec, .row, .fld, .graph) and the vector log (.vlog)
//
// The functions are thread-safe. Each class states its own rules.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/file.h"
#include "core/base/log.h"
#include "core/base/result.h"
#include "storage/blob.h"
#include "storage/crypto/keyring.h"
#include "storage/directory_format.h"
#include "storage/store.h"

namespace grape::storage {

// Checks that `directory` contains a database. If it does not and `create` is true, creates one, or
// returns Code::invalid if the directory is not empty. If `create` is false, returns
// Code::not_found.
base::Status prepare_directory(const std::string& directory, bool create);

// An exclusive lock on a database directory, held until this object is destroyed. The lock belongs
// to the file GRAPE, so a symbolic link or "dir/." does not get around it. If the directory is
// already locked, by this process or another, lock_directory() returns Code::busy and changes
// nothing. The kernel releases the lock if the process dies. Forked children do not keep it.
class DirectoryLock {
  public:
    virtual ~DirectoryLock() = default;  // releases the lock
};
// `shares` tells other processes that this one answers their requests (capi/shared/).
base::Result<std::unique_ptr<DirectoryLock>> lock_directory(const std::string& directory,
                                                            bool shares = false);

struct LockHolder {
    int process = 0;  // 0: a tool that reads the files for a short time
    bool shares = false;
};
// Returns nothing if the directory is not locked.
base::Result<std::optional<LockHolder>> find_lock_holder(const std::string& directory);

// Reads the file GRAPE; returns Code::not_found if it is missing. The caller must hold the lock.
base::Result<Identity> read_identity(const std::string& directory);
// Replaces the file GRAPE and syncs it. The caller must hold the lock.
base::Status write_identity(const std::string& directory, const Identity& identity);

// These three are in directory_keys.cc. An empty `user_key` means no encryption. They return
// Code::key if it does not fit the database.
//
// Returns the keys of the database, or null if it is not encrypted. Encrypts a database that has no
// store yet, and updates `identity` then. The caller must hold the lock.
base::Result<std::shared_ptr<crypto::Keyring>> open_keys(const std::string& directory,
                                                         Identity& identity,
                                                         std::string_view user_key);
// For a database that another process has open.
base::Status check_key(const std::string& directory, std::string_view user_key);
// Encrypts the keys of a closed database with another key.
base::Status change_key(const std::string& directory, std::string_view user_key,
                        std::string_view new_user_key);

// A database directory that is being filled. It becomes a database only when complete() creates its
// file GRAPE. Until then, opening it fails. Not thread-safe.
class NewDirectory {
  public:
    // Creates the directory, or uses it if it is empty. Otherwise returns Code::exists. `faults`
    // may be null.
    static base::Result<std::unique_ptr<NewDirectory>> create(const std::string& path,
                                                              base::FileFaults* faults);
    // Deletes everything that was written, unless complete() succeeded. All files must be closed.
    ~NewDirectory();
    NewDirectory(const NewDirectory&) = delete;
    NewDirectory& operator=(const NewDirectory&) = delete;

    // Makes all names in the directory durable and creates GRAPE. The store must exist and be
    // closed.
    base::Status complete(const Identity& identity);

  private:
    NewDirectory(const std::string& path, base::FileFaults* faults);

    const std::string path_;
    // The paths that it may contain, in the order of their creation. They are prepared in advance,
    // because the destructor also runs when memory has run out.
    const std::vector<std::string> contents_;
    size_t owned_ = 0;      // how many of `contents_` the destructor deletes
    bool created_ = false;  // the destructor also deletes the directory
    base::FileFaults* const faults_;
};
// Whether `path`, which may be missing, is `directory` or lies inside it.
bool is_inside(const std::string& path, const std::string& directory);
// Returns a random number that is not 0, for example as the id of a new database.
base::Result<uint64_t> random_id();

struct StoreOptions {
    std::string directory;  // the folder `store` of the database
    uint64_t database_id = 0;
    std::shared_ptr<const crypto::Keyring> keys;  // null: not encrypted
    bool must_exist = false;  // if the store is missing, fail with Code::corrupt
    size_t write_buffer_bytes = 8u << 20;
    size_t block_cache_bytes = 8u << 20;
    std::chrono::milliseconds settle_timeout{60'000};
    base::Logger logger;
};
struct OpenedStore {
    std::unique_ptr<Store> store;
    uint64_t discarded_log_bytes = 0;  // incomplete writes removed from the ends of files
};
base::Result<OpenedStore> open_leveldb_store(const StoreOptions& options);
std::unique_ptr<Store> make_memory_store();

// `directory` is the database's folder `files`; it is created if missing. Remove a file only when
// no blob of it is open.
std::unique_ptr<BlobStore> make_disk_blob_store(
    const std::string& directory, uint64_t database_id,
    std::shared_ptr<const crypto::Keyring> keys = nullptr);
std::unique_ptr<BlobStore> make_memory_blob_store();
// Adds a blob file from the folder `files` of one database to that of another with the same id, as
// a hard link. Fails if the file system does not allow this; the caller then copies the file.
base::Status link_blob_file(const std::string& from, const std::string& to, uint64_t file_number,
                            BlobKind kind, base::FileFaults* faults);

}  // namespace grape::storage
