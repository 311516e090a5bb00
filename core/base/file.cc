#include "core/base/file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <memory>
#include <utility>

#include "core/base/nomem.h"

namespace grape::base {
namespace {

using base::Bytes;
using base::Result;
using base::Status;

constexpr mode_t kFileMode = 0644;       // minus the umask
constexpr mode_t kDirectoryMode = 0755;  // minus the umask
constexpr size_t kPiecesPerCall = 256;   // below every system's IOV_MAX
constexpr size_t kNumberDigitsMin = 6;
#ifdef SYNC_FILE_RANGE_WRITE
constexpr unsigned kBeginWriting = SYNC_FILE_RANGE_WRITE;
constexpr unsigned kWaitForWriting = SYNC_FILE_RANGE_WAIT_BEFORE;
#else
constexpr unsigned kBeginWriting = 0, kWaitForWriting = 0;
#endif

// strerror_r returns a string in glibc and an int in POSIX. Overload resolution selects the
// function that matches.
[[maybe_unused]] const char* reason(const char* text, const char*) {
    return text;
}
[[maybe_unused]] const char* reason(int, const char* buffer) {
    return buffer;
}

int asked(FileFaults* faults, FileOperation operation, const std::string& path, size_t* bytes) {
    size_t ignored = 0;
    if (faults == nullptr) return 0;
    return faults->before(operation, path, bytes == nullptr ? &ignored : bytes);
}

// Checks that the operation may use the path.
Status allow(FileFaults* faults, FileOperation operation, const char* context, const Path& path) {
    const bool reads = operation == FileOperation::open || operation == FileOperation::list;
    const int error =
        path.is_read_only() && !reads ? EROFS : asked(faults, operation, path.text(), nullptr);
    return error == 0 ? path.check_marker() : errno_status(error, context, path.text());
}

bool may_remove(const Path& path) {
    return !path.is_read_only() && !path.is_deleted();
}

int link_name(const Path& from, const Path& to) {
    return ::linkat(from.descriptor(), from.relative(), to.descriptor(), to.relative(), 0);
}

int move_name(const Path& from, const Path& to) {
    return ::renameat(from.descriptor(), from.relative(), to.descriptor(), to.relative());
}

int sync_again(int descriptor, bool data_only) {
    int result = -1;
    do {
        result = data_only ? ::fdatasync(descriptor) : ::fsync(descriptor);
    } while (result != 0 && errno == EINTR);
    return result;
}

// The position within a write of several pieces.
struct Cursor {
    std::span<const Bytes> pieces;  // pieces that are not completely written
    size_t skip = 0;                // bytes of the first piece that are written

    void advance(size_t bytes) {
        skip += bytes;
        while (!pieces.empty() && skip >= pieces.front().size()) {
            skip -= pieces.front().size();
            pieces = pieces.subspan(1);
        }
    }
    // Returns up to `size_max` of the remaining bytes, as buffers for one system call.
    std::vector<iovec> next(size_t size_max) const {
        std::vector<iovec> vectors;
        size_t from = skip;
        for (const Bytes piece : pieces) {
            if (vectors.size() == kPiecesPerCall || size_max == 0) break;
            const size_t size = std::min(piece.size() - from, size_max);
            // writev only reads its buffers, but iovec has no const pointer.
            vectors.push_back({const_cast<uint8_t*>(piece.data()) + from, size});
            size_max -= size;
            from = 0;
        }
        return vectors;
    }
};

struct CloseDirectory {
    void operator()(DIR* directory) const { ::closedir(directory); }
};

// Takes over the descriptor. Returns null and keeps errno if that is -1.
std::unique_ptr<DIR, CloseDirectory> open_entries(int descriptor) {
    if (descriptor < 0) return nullptr;
    std::unique_ptr<DIR, CloseDirectory> entries(::fdopendir(descriptor));
    if (entries == nullptr) ::close(descriptor);
    return entries;
}

bool is_entry(std::string_view name) {
    return name != "." && name != "..";
}

void remove_entry(int directory, const char* name) {
    if (::unlinkat(directory, name, 0) == 0) return;
    const auto entries =
        open_entries(::openat(directory, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    while (const dirent* entry = entries == nullptr ? nullptr : ::readdir(entries.get())) {
        if (is_entry(entry->d_name)) remove_entry(::dirfd(entries.get()), entry->d_name);
    }
    ::unlinkat(directory, name, AT_REMOVEDIR);
}

}  // namespace

Status errno_status(int error, const char* context, const std::string& path) {
    char buffer[256] = "";
    const char* text = reason(strerror_r(error, buffer, sizeof(buffer)), buffer);
    std::string message = base::cat(context, ": ", path, ": ", text);
    if (error == ENOENT) return Status(Code::not_found, std::move(message));
    if (error == ENOMEM) return Status(Code::nomem, std::move(message));
    return Status(Code::io, std::move(message));
}

File::File(File&& other) noexcept
    : path_(std::move(other.path_)),
      faults_(other.faults_),
      descriptor_(std::exchange(other.descriptor_, -1)),
      bypasses_cache_(other.bypasses_cache_) {}

File& File::operator=(File&& other) noexcept {
    if (this == &other) return *this;
    close();
    path_ = std::move(other.path_);
    faults_ = other.faults_;
    descriptor_ = std::exchange(other.descriptor_, -1);
    bypasses_cache_ = other.bypasses_cache_;
    return *this;
}

Status File::fault(FileOperation operation, const char* context, size_t* bytes) const {
    const int error = asked(faults_, operation, path_, bytes);
    return error == 0 ? Status() : errno_status(error, context, path_);
}

Result<File> File::open(const Path& path, Mode mode, FileFaults* faults) {
    const bool create = mode == Mode::create;
    const char* context = create ? "create" : "open";
    const FileOperation operation = create ? FileOperation::create : FileOperation::open;
    GRAPE_TRY(allow(faults, operation, context, path));
    if (path.is_read_only() && mode != Mode::read) return errno_status(EROFS, context, path.text());
    int flags = O_NONBLOCK | (mode == Mode::read ? O_RDONLY : O_RDWR);
    // Caches of downloads and build tools provide each file as a link. Nothing is written there.
    if (!path.is_read_only()) flags |= O_NOFOLLOW;
    if (create) flags |= O_CREAT | O_EXCL;
    File file;
    file.path_ = path.text();
    file.faults_ = faults;
    file.descriptor_ = open_descriptor(path, flags, kFileMode);
    if (file.descriptor_ < 0) return errno_status(errno, context, path.text());
    // Nothing may fail after a file was created, because the caller would not delete it.
    if (!create) GRAPE_TRY(file.size().status());
    return file;
}

Result<uint64_t> File::size() const {
    struct stat attributes;
    if (::fstat(descriptor_, &attributes) != 0) return errno_status(errno, "stat", path_);
    if (!S_ISREG(attributes.st_mode)) return Status::make_corrupt(path_, ": not a regular file");
    return static_cast<uint64_t>(attributes.st_size);
}

Status File::read_at(uint64_t offset, MutableBytes out) const {
    size_t size = out.size();
    GRAPE_TRY(fault(FileOperation::read, "read", &size));
    size_t done = 0;
    while (done < out.size()) {
        const ssize_t count = ::pread(descriptor_, out.data() + done, out.size() - done,
                                      static_cast<off_t>(offset + done));
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return errno_status(errno, "read", path_);
        if (count == 0) {
            return Status::make_corrupt(path_, ": unexpected end of file at offset ", offset + done,
                                        " (", out.size() - done, " more bytes expected)");
        }
        done += static_cast<size_t>(count);
    }
    return {};
}

Status File::write_at(uint64_t offset, std::span<const Bytes> pieces) {
    size_t total = 0;
    for (const Bytes piece : pieces) total += piece.size();
    Cursor cursor{pieces};
    cursor.advance(0);
    size_t done = 0;
    while (done < total) {
        size_t size = total - done;
        const int error = asked(faults_, FileOperation::write, path_, &size);
        if (size != total - done) use_cache();  // shortened by a test, so not whole pages
        const std::vector<iovec> vectors = cursor.next(size);
        const ssize_t count =
            ::pwritev(descriptor_, vectors.data(), static_cast<int>(vectors.size()),
                      static_cast<off_t>(offset + done));
        if (error != 0) return errno_status(error, "write", path_);
        if (count < 0 && errno == EINTR) continue;
        if (count < 0 && errno == EINVAL && bypasses_cache_) {
            use_cache();
            continue;
        }
        if (count < 0) return errno_status(errno, "write", path_);
        if (count == 0) return Status::make_io("write: ", path_, ": nothing was written");
        done += static_cast<size_t>(count);
        cursor.advance(static_cast<size_t>(count));
    }
    return {};
}

Status File::write_at(uint64_t offset, Bytes bytes) {
    return write_at(offset, {&bytes, 1});
}

namespace {

#ifdef O_DIRECT
bool set_direct(int descriptor, bool direct) {
    const int flags = ::fcntl(descriptor, F_GETFL);
    if (flags < 0) return false;
    return ::fcntl(descriptor, F_SETFL, direct ? flags | O_DIRECT : flags & ~O_DIRECT) == 0;
}
#else
bool set_direct(int, bool) {
    return false;
}
#endif

}  // namespace

void File::bypass_cache() {
    bypasses_cache_ = bypasses_cache_ || set_direct(descriptor_, true);
}

void File::use_cache() {
    if (bypasses_cache_) set_direct(descriptor_, false);
    bypasses_cache_ = false;
}

Status File::truncate(uint64_t size_bytes) {
    GRAPE_TRY(fault(FileOperation::truncate, "truncate", nullptr));
    int result = -1;
    do {
        result = ::ftruncate(descriptor_, static_cast<off_t>(size_bytes));
    } while (result != 0 && errno == EINTR);
    return result == 0 ? Status() : errno_status(errno, "truncate", path_);
}

Status File::sync() {
    GRAPE_TRY(fault(FileOperation::sync, "sync", nullptr));
    // fdatasync also writes the file size. It skips only metadata such as timestamps.
    if (sync_again(descriptor_, true) != 0) return errno_status(errno, "sync", path_);
    return {};
}

bool File::can_begin_writing() const {
#ifdef SYNC_FILE_RANGE_WRITE
    return ::sync_file_range(descriptor_, 0, 0, 0) == 0;
#else
    return false;
#endif
}

// Callers must not ignore an error from this function. The kernel reports a failed write to the
// disk only once, so a later sync() might succeed although data was lost.
Status File::sync_range([[maybe_unused]] uint64_t offset, [[maybe_unused]] uint64_t size_bytes,
                        [[maybe_unused]] unsigned flags) {
#ifdef SYNC_FILE_RANGE_WRITE
    if (size_bytes == 0) return {};
    const int result = ::sync_file_range(descriptor_, static_cast<off_t>(offset),
                                         static_cast<off_t>(size_bytes), flags);
    if (result != 0) return errno_status(errno, "sync", path_);
#endif
    return {};
}

void File::begin_reading([[maybe_unused]] uint64_t offset,
                         [[maybe_unused]] uint64_t size_bytes) const {
#ifdef POSIX_FADV_WILLNEED
    ::posix_fadvise(descriptor_, static_cast<off_t>(offset), static_cast<off_t>(size_bytes),
                    POSIX_FADV_WILLNEED);
#endif
}

Status File::begin_writing(uint64_t offset, uint64_t size_bytes) {
    return sync_range(offset, size_bytes, kBeginWriting);
}

Status File::wait_for_writing(uint64_t offset, uint64_t size_bytes) {
    return sync_range(offset, size_bytes, kWaitForWriting);
}

void File::close() {
    if (descriptor_ < 0) return;
    ::close(descriptor_);  // callers have already synced all data that must be durable
    descriptor_ = -1;
}

int open_descriptor(const Path& path, int flags, mode_t mode) {
    int descriptor = -1;
    do {
        descriptor = ::openat(path.descriptor(), path.relative(), flags | O_CLOEXEC, mode);
    } while (descriptor < 0 && errno == EINTR);
    return descriptor;
}

bool read_attributes(const Path& path, struct stat* attributes) {
    return ::fstatat(path.descriptor(), path.relative(), attributes, 0) == 0;
}

bool exists(const Path& path) {
    return ::faccessat(path.descriptor(), path.relative(), F_OK, 0) == 0;
}

Status check_not_deleted(const Path& path) {
    if (exists(path) || (errno != ENOENT && errno != ESTALE)) return {};
    return Status::make_io(path, ": the file was deleted while the database was open");
}

Result<uint64_t> free_disk_bytes(const Path& directory) {
    struct statvfs disk;
    const int descriptor = open_descriptor(directory, O_PATH);
    const int error = descriptor >= 0 && ::fstatvfs(descriptor, &disk) == 0 ? 0 : errno;
    if (descriptor >= 0) ::close(descriptor);
    if (error != 0) return errno_status(error, "stat", directory.text());
    return uint64_t{disk.f_bavail} * disk.f_frsize;
}

Status remove_file(const Path& path, FileFaults* faults) {
    GRAPE_TRY(allow(faults, FileOperation::remove, "remove", path));
    if (::unlinkat(path.descriptor(), path.relative(), 0) == 0 || errno == ENOENT) return {};
    return errno_status(errno, "remove", path.text());
}

Status link_file(const Path& from, const Path& to, FileFaults* faults) {
    GRAPE_TRY(allow(faults, FileOperation::link, "link", to));
    return link_name(from, to) == 0 ? Status() : errno_status(errno, "link", to.text());
}

Status rename_to_new(const Path& from, const Path& to) {
    GRAPE_TRY(allow(nullptr, FileOperation::link, "rename", to));
    if (::renameat2(from.descriptor(), from.relative(), to.descriptor(), to.relative(),
                    RENAME_NOREPLACE) == 0)
        return {};
    // Some file systems do not support RENAME_NOREPLACE. link() does not replace a file either.
    if ((errno == EINVAL || errno == ENOSYS) && link_name(from, to) == 0) {
        return remove_file(from, nullptr);
    }
    // Some of these file systems have no hard links either.
    const bool no_links = errno == EPERM || errno == ENOSYS || errno == EOPNOTSUPP;
    if (no_links && !exists(to) && move_name(from, to) == 0) return {};
    return errno == EEXIST ? Status::make_exists(to) : errno_status(errno, "rename", to.text());
}

Status replace_file(const Path& from, const Path& to) {
    GRAPE_TRY(allow(nullptr, FileOperation::link, "rename", to));
    return move_name(from, to) == 0 ? Status() : errno_status(errno, "rename", to.text());
}

Status rename_directory(const Path& from, const Path& to) {
    return replace_file(from, to);
}

void remove_empty_directory(const Path& path) noexcept {
    if (may_remove(path)) ::unlinkat(path.descriptor(), path.relative(), AT_REMOVEDIR);
}

void remove_tree(const Path& path) noexcept {
    if (may_remove(path)) remove_entry(path.descriptor(), path.relative());
}

Status sync_directory(const Path& path, FileFaults* faults) {
    GRAPE_TRY(allow(faults, FileOperation::sync_directory, "sync directory", path));
    const int descriptor = open_descriptor(path, O_RDONLY | O_DIRECTORY);
    if (descriptor < 0) return errno_status(errno, "open directory", path.text());
    const int error = sync_again(descriptor, false) == 0 ? 0 : errno;
    ::close(descriptor);
    return error == 0 ? Status() : errno_status(error, "sync directory", path.text());
}

Status make_new_directory(const Path& path, FileFaults* faults) {
    const FileOperation operation = FileOperation::make_directory;
    GRAPE_TRY(allow(faults, operation, "make directory", path));
    if (::mkdirat(path.descriptor(), path.relative(), kDirectoryMode) == 0) {
        const Status synced = catch_nomem([&] { return sync_directory(path.parent(), faults); });
        if (!synced.ok()) remove_empty_directory(path);
        return synced;
    }
    if (errno == EEXIST) return Status::make_exists(path, ": exists already");
    return errno_status(errno, "make directory", path.text());
}

Status make_directory(const Path& path, FileFaults* faults) {
    const Status made = make_new_directory(path, faults);
    if (made.code() != Code::exists) return made;
    // The directory exists, but its name may not be durable: the process that created it may have
    // been killed before it synced the parent. Callers add files only after this function has
    // succeeded, so sync the parent only if the directory is empty.
    GRAPE_ASSIGN(const std::vector<std::string> names, list_directory(path, faults));
    return names.empty() ? sync_directory(path.parent(), faults) : Status();
}

Result<File> create_in(const Path& directory, const std::string& name, FileFaults* faults) {
    const Path path = directory / name;
    Result<File> file = File::open(path, File::Mode::create, faults);
    if (file.ok() || file.status().code() != Code::not_found) return file;
    GRAPE_TRY(make_directory(directory, faults));
    return File::open(path, File::Mode::create, faults);
}

Result<std::vector<std::string>> list_directory(const Path& path, FileFaults* faults) {
    GRAPE_TRY(allow(faults, FileOperation::list, "list", path));
    std::vector<std::string> names;
    const auto directory = open_entries(open_descriptor(path, O_RDONLY | O_DIRECTORY));
    if (directory == nullptr) {
        if (errno == ENOENT) return names;
        return errno_status(errno, "list", path.text());
    }
    errno = 0;
    while (const dirent* entry = ::readdir(directory.get())) {
        if (is_entry(entry->d_name)) names.emplace_back(entry->d_name);
        errno = 0;
    }
    if (errno != 0) return errno_status(errno, "list", path.text());
    return names;
}

std::string numbered_name(uint64_t number, std::string_view suffix) {
    const std::string digits = base::cat(number);
    std::string name(digits.size() < kNumberDigitsMin ? kNumberDigitsMin - digits.size() : 0, '0');
    return name.append(digits).append(suffix);
}

uint64_t number_of_name(std::string_view name, std::string_view suffix) {
    if (!name.ends_with(suffix)) return 0;
    const char* end = name.data() + name.size() - suffix.size();
    uint64_t number = 0;
    const auto parsed = std::from_chars(name.data(), end, number);
    if (parsed.ec != std::errc() || parsed.ptr != end) return 0;
    return numbered_name(number, suffix) == name ? number : 0;
}

Result<std::vector<uint64_t>> list_numbered(const Path& directory, std::string_view suffix,
                                            FileFaults* faults) {
    GRAPE_ASSIGN(const std::vector<std::string> names, list_directory(directory, faults));
    std::vector<uint64_t> numbers;
    for (const std::string& name : names) {
        if (const uint64_t number = number_of_name(name, suffix); number != 0) {
            numbers.push_back(number);
        }
    }
    std::sort(numbers.begin(), numbers.end());
    return numbers;
}

std::shared_ptr<File> share(File file) {
    return std::make_shared<File>(std::move(file));
}

}  // namespace grape::base
