// The locks on a database directory. Thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/base/path.h"
#include "core/base/result.h"

namespace grape::storage::directory {

// An exclusive lock on a database directory, held until this object is destroyed. The lock belongs
// to the file GRAPE, so a symbolic link or "dir/." does not get around it. If the directory is
// already locked, by this process or another, lock_directory() returns Code::busy and changes
// nothing. The kernel releases the lock if the process dies. Forked children do not keep it.
class DirectoryLock {
  public:
    virtual ~DirectoryLock() = default;  // releases the lock
};
// `shares` tells other processes that this one answers their requests (capi/shared/).
base::Result<std::unique_ptr<DirectoryLock>> lock_directory(const base::Path& directory,
                                                            bool shares = false);

// The lock of tools that only read, and of read-only handles, whose path is read-only. Many can
// hold it, and the database cannot be opened for writing meanwhile. Returns Code::busy if it is
// open for writing. Needs no permission to write.
base::Result<std::unique_ptr<DirectoryLock>> take_read_lock(const base::Path& directory);

struct LockHolder {
    int process = 0;  // 0: it only reads
    bool shares = false;
    bool is_read_only_handle = false;  // other readers are tools, which need only a short time
};
// Returns nothing if the directory is not locked.
base::Result<std::optional<LockHolder>> find_lock_holder(const base::Path& directory);

}  // namespace grape::storage::directory
