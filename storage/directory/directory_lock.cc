// The lock on a database directory.
//
// A lock on the file GRAPE excludes other processes and other handles in this process. It has a
// mark, which names its holder: 64 + 2 * process id, plus 1 if the process shares the database; 32
// for a read-only handle; 0 for a tool. So this information appears and disappears with the lock
// itself, also if the process is killed.
//
// The mark is the length of the locked range. Windows cannot report that, and refuses to read
// locked bytes. So there the lock is on one byte far after the end of the file, and the mark is the
// place of a second locked byte, which others find by bisection.
//
// A forked child does not share the lock, so it ends with the process that took it.
//
// Invariants: GRAPE is never removed or replaced; otherwise another process could lock the new
// file.
//
// Thread-safe: a lock may be taken and released on different threads.
#include "storage/directory/directory_lock.h"

#include <cerrno>
#include <memory>
#include <optional>
#include <utility>

#include "core/base/file.h"
#include "core/base/system/process.h"
#include "core/base/system/strict_files.h"

namespace grape::storage::directory {
namespace {

using base::Result;
using base::Status;

using base::system::Lock;
using base::system::process_id;
using base::system::Range;

constexpr uint64_t kWriterMarkMin = 64, kReadOnlyMark = 32;
// The bytes for Windows: the lock itself, one for the handle that searches, and the marks.
constexpr uint64_t kFar = uint64_t{1} << 62;
constexpr Range kGate = {kFar, 1}, kSearch = {kFar + 1, 1}, kMarks = {kFar + 2, uint64_t{1} << 34};

// Returns 0 if no other handle has locked one of the bytes, EAGAIN if one has, or another error.
int probe(const base::File& file, Range range) {
    const int error = file.lock(Lock::exclusive, range);
    return error != 0 ? error : file.lock(Lock::none, range);
}

int search_mark(const base::File& file, std::optional<uint64_t>& mark) {
    if (const int error = file.lock(Lock::exclusive, kSearch, true)) return error;
    Range left = kMarks;
    int found = probe(file, left);
    while (found == EAGAIN && left.length > 1) {
        left.length /= 2;
        if (probe(file, left) == 0) left.offset += left.length;
    }
    if (found == EAGAIN) found = probe(file, left);  // the holder may have ended meanwhile
    if (found == EAGAIN) mark = left.offset - kMarks.offset;
    file.lock(Lock::none, kSearch);
    return found == EAGAIN ? 0 : found;
}

int find_mark(const base::File& file, std::optional<uint64_t>& mark) {
    if (base::system::has_rules_of_windows()) return search_mark(file, mark);
    Lock kind = Lock::none;
    uint64_t length = 0;
    const int error = base::system::find_lock(file.descriptor(), kind, length);
    // Another program may have a shared lock of any length.
    if (kind != Lock::none) mark = kind == Lock::exclusive || length == kReadOnlyMark ? length : 0;
    return error;
}

Result<std::optional<LockHolder>> find_holder(const base::File& file) {
    std::optional<uint64_t> mark;
    if (const int error = find_mark(file, mark))
        return base::errno_status(error, "lock", file.path());
    if (!mark) return std::optional<LockHolder>();
    if (*mark < kWriterMarkMin) return std::optional(LockHolder{0, false, *mark == kReadOnlyMark});
    const uint64_t about = *mark - kWriterMarkMin;
    return std::optional(LockHolder{static_cast<int>(about / 2), about % 2 == 1});
}

Status in_use(const base::Path& directory, const LockHolder& holder, bool shares) {
    if (holder.is_read_only_handle) {
        return Status::make_busy(directory,
                                 ": open read-only in this or another process; close it there "
                                 "first, or open it read-only, too");
    }
    const std::string who = holder.process == 0 ? "another process"
                            : holder.process == process_id()
                                ? "this process"
                                : base::cat("process ", holder.process);
    const char* const hint = holder.process == 0 || holder.shares == shares ? ""
                             : holder.shares ? ", which shares it; use GRAPE_OPEN_SHARED, too"
                                             : ", which does not share it (GRAPE_OPEN_SHARED)";
    return Status::make_busy(directory, ": in use by ", who, hint);
}

class HeldDirectory final : public DirectoryLock {
  public:
    explicit HeldDirectory(base::File file) : file_(std::move(file)), process_(process_id()) {
        base::system::keep_from_children(file_.descriptor());
    }
    ~HeldDirectory() override {
        // Unlock explicitly: a child that has not called exec() yet may still have the file open,
        // which would keep the lock. Windows would release it only after a while.
        while (held_ != 0 && process_ == process_id()) file_.lock(Lock::none, ranges_[--held_]);
        base::system::forget_handle(file_.descriptor());
    }
    // Returns 0, EAGAIN if the directory is locked, or another error.
    int lock(Lock kind, uint64_t mark) {
        if (!base::system::has_rules_of_windows()) return add(kind, {0, mark}, false);
        const int error = add(kind, kGate, false);
        return error != 0 ? error : add(Lock::shared, {kMarks.offset + mark, 1}, true);
    }
    const base::File& file() const { return file_; }

  private:
    int add(Lock kind, Range range, bool waits) {
        const int error = file_.lock(kind, range, waits);
        if (error == 0) ranges_[held_++] = range;
        return error;
    }

    const base::File file_;
    const int process_;
    Range ranges_[2];
    size_t held_ = 0;
};

Result<base::File> open_lock_file(const base::Path& directory) {
    const base::Path path = directory / "GRAPE";
    Result<base::File> file = base::File::open(path, base::File::Mode::change, nullptr);
    using base::system::Right;
    const auto allows = [&path](Right right) {
        return base::system::check_right(path.name(), right) == 0;
    };
    if (file.ok() || allows(Right::write) || !allows(Right::read)) return file;
    return Status::make_io(file.status().message(), "; the database can be opened read-only")
        .because(base::Reason::not_writable);
}

}  // namespace

Result<std::unique_ptr<DirectoryLock>> lock_directory(const base::Path& directory, bool shares) {
    GRAPE_ASSIGN(base::File file, open_lock_file(directory));
    auto held = std::make_unique<HeldDirectory>(std::move(file));
    const uint64_t mark = kWriterMarkMin + 2 * uint64_t{static_cast<uint32_t>(process_id())};
    const int error = held->lock(Lock::exclusive, mark + (shares ? 1 : 0));
    if (error == EAGAIN) {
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
    const int error = held->lock(Lock::shared, directory.is_read_only() ? kReadOnlyMark : 0);
    if (error == EAGAIN) {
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
