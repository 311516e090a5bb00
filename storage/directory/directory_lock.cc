// The lock on a database directory.
//
// An open-file-description lock (F_OFD_SETLK) on the file GRAPE excludes other processes and other
// handles in this process. Unlike a process lock (F_SETLK), it is not lost when other code in this
// process opens and closes the file, for example to copy it.
//
// The length of the locked range names the process that holds the lock: 64 + 2 * process id, plus 1
// if it shares the database. So this information appears and disappears with the lock itself, also
// if the process is killed.
//
// A forked child does not share the lock (core/base/fork.h), so it ends with the process that took
// it.
//
// Invariants: GRAPE is never removed or replaced; otherwise another process could lock the new
// file.
//
// Thread-safe: a lock may be taken and released on different threads.
#include "storage/directory/directory_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include <memory>
#include <optional>
#include <utility>

#include "core/base/file.h"
#include "core/base/fork.h"

namespace grape::storage::directory {
namespace {

using base::Result;
using base::Status;

constexpr off_t kLengthMin = 64;
constexpr off_t kReadOnlyLength = 32;

// Calls fcntl() and returns 0 or an errno value.
int change_lock(const base::File& file, int command, struct flock& range) {
    int result = -1;
    do {
        result = ::fcntl(file.descriptor(), command, &range);
    } while (result != 0 && errno == EINTR);
    return result == 0 ? 0 : errno;
}

Result<std::optional<LockHolder>> find_holder(const base::File& file) {
    struct flock range = {};
    range.l_type = F_WRLCK;
    range.l_whence = SEEK_SET;
    const int error = change_lock(file, F_OFD_GETLK, range);
    if (error != 0) return base::errno_status(error, "lock", file.path());
    if (range.l_type == F_UNLCK) return std::optional<LockHolder>();
    // A tool that only reads the files locks the whole file, which has the length 0 here.
    if (range.l_type != F_WRLCK || range.l_len < kLengthMin) {
        return std::optional(LockHolder{0, false, range.l_len == kReadOnlyLength});
    }
    const off_t about = range.l_len - kLengthMin;
    return std::optional(LockHolder{static_cast<int>(about / 2), about % 2 == 1});
}

Status in_use(const base::Path& directory, const LockHolder& holder, bool shares) {
    if (holder.is_read_only_handle) {
        return Status::make_busy(directory,
                                 ": open read-only in this or another process; close it there "
                                 "first, or open it read-only, too");
    }
    const std::string who = holder.process == 0          ? "another process"
                            : holder.process == getpid() ? "this process"
                                                         : base::cat("process ", holder.process);
    const char* const hint = holder.process == 0 || holder.shares == shares ? ""
                             : holder.shares ? ", which shares it; use GRAPE_OPEN_SHARED, too"
                                             : ", which does not share it (GRAPE_OPEN_SHARED)";
    return Status::make_busy(directory, ": in use by ", who, hint);
}

class HeldDirectory final : public DirectoryLock {
  public:
    explicit HeldDirectory(base::File file) : file_(std::move(file)), process_(getpid()) {
        base::keep_from_children(file_.descriptor());
    }
    ~HeldDirectory() override {
        // Unlock explicitly: a child that has not called exec() yet may still have the file open,
        // which would keep the lock.
        struct flock all = {};
        all.l_type = F_UNLCK;
        all.l_whence = SEEK_SET;
        if (process_ == getpid()) change_lock(file_, F_OFD_SETLK, all);
        base::forget_descriptor(file_.descriptor());
    }
    const base::File& file() const { return file_; }

  private:
    const base::File file_;
    const int process_;
};

Result<base::File> open_lock_file(const base::Path& directory) {
    const base::Path path = directory / "GRAPE";
    Result<base::File> file = base::File::open(path, base::File::Mode::change, nullptr);
    const auto allows = [&path](int mode) {
        return ::faccessat(path.descriptor(), path.relative(), mode, AT_EACCESS) == 0;
    };
    if (file.ok() || allows(W_OK) || !allows(R_OK)) return file;
    return Status::make_io(file.status().message(), "; the database can be opened read-only")
        .because(base::Reason::not_writable);
}

}  // namespace

Result<std::unique_ptr<DirectoryLock>> lock_directory(const base::Path& directory, bool shares) {
    GRAPE_ASSIGN(base::File file, open_lock_file(directory));
    auto held = std::make_unique<HeldDirectory>(std::move(file));
    struct flock range = {};
    range.l_type = F_WRLCK;
    range.l_whence = SEEK_SET;
    range.l_len = kLengthMin + 2 * off_t{getpid()} + (shares ? 1 : 0);
    const int error = change_lock(held->file(), F_OFD_SETLK, range);
    if (error == EAGAIN || error == EACCES) {
        GRAPE_ASSIGN(const std::optional<LockHolder> holder, find_holder(held->file()));
        return in_use(directory, holder.value_or(LockHolder()), shares);
    }
    if (error != 0) return base::errno_status(error, "lock", held->file().path());
    return std::unique_ptr<DirectoryLock>(std::move(held));
}

Result<std::unique_ptr<DirectoryLock>> take_read_lock(const base::Path& directory) {
    auto file = base::File::open(directory / "GRAPE", base::File::Mode::read, nullptr);
    if (file.status().code() == base::Code::not_found) {
        return Status::make_not_found(directory, ": not a database (no file GRAPE)");
    }
    if (!file.ok()) return file.status();
    auto held = std::make_unique<HeldDirectory>(std::move(file).value());
    struct flock range = {};
    range.l_type = F_RDLCK;
    range.l_whence = SEEK_SET;
    range.l_len = directory.is_read_only() ? kReadOnlyLength : 0;
    const int error = change_lock(held->file(), F_OFD_SETLK, range);
    if (error == EAGAIN || error == EACCES) {
        return Status::make_busy(
            directory,
            directory.is_read_only()
                ? ": open for writing in this or another process, so it cannot be opened read-only"
                : ": in use by another process");
    }
    if (error != 0) return base::errno_status(error, "lock", held->file().path());
    return std::unique_ptr<DirectoryLock>(std::move(held));
}

Result<std::optional<LockHolder>> find_lock_holder(const base::Path& directory) {
    GRAPE_ASSIGN(const base::File file, open_lock_file(directory));
    return find_holder(file);
}

}  // namespace grape::storage::directory
