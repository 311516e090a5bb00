// files.h for Linux, Android and Apple's systems.
#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/syscall.h>
#endif

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>

#include "core/base/system/descriptors_posix.h"
#include "core/base/system/files.h"

namespace grape::base::system {
namespace {

constexpr mode_t kFileMode = 0644, kPrivateMode = 0600, kDirectoryMode = 0755;  // minus the umask
#ifdef O_PATH
constexpr int kWithoutContent = O_PATH;
#else
constexpr int kWithoutContent = O_RDONLY;
#endif

int directory_of(Name name) {
    return name.directory == kNoHandle ? AT_FDCWD : name.directory;
}

int error_of(int result) {
    return result == 0 ? 0 : errno;
}

// Repeats a call while signals interrupt it.
template <typename Call>
auto repeated(const Call& call) {
    auto result = call();
    while (result < 0 && errno == EINTR) result = call();
    return result;
}

int open_with(Name name, int flags, Handle& out, mode_t mode = 0) {
    out = new_descriptor([&] {
        return repeated(
            [&] { return ::openat(directory_of(name), name.path, flags | O_CLOEXEC, mode); });
    });
    if (out >= 0) return 0;
    const int error = errno;
    return error != 0 ? error : EIO;
}

int convert(int result, const struct stat& found, Attributes& out) {
    if (result != 0) return errno;
    out.kind = Attributes::Kind::other;
    if (S_ISREG(found.st_mode)) out.kind = Attributes::Kind::file;
    if (S_ISDIR(found.st_mode)) out.kind = Attributes::Kind::directory;
    out.size_bytes = static_cast<uint64_t>(found.st_size);
    out.device = static_cast<uint64_t>(found.st_dev);
    out.number = found.st_ino;
    out.links = found.st_nlink;
    out.user = found.st_uid;
    out.group = found.st_gid;
    out.mode = found.st_mode;
    return 0;
}

int sync_handle(Handle handle, [[maybe_unused]] bool with_attributes) {
#ifdef __APPLE__
    // fsync() leaves the data in the cache of the drive. Some network file systems have no more.
    const int error = error_of(repeated([&] { return ::fcntl(handle, F_FULLFSYNC); }));
    if (error != ENOTSUP && error != ENOTTY && error != EINVAL) return error;
    return error_of(repeated([&] { return ::fsync(handle); }));
#else
    // fdatasync() also writes the size. It skips only attributes such as times.
    return error_of(
        repeated([&] { return with_attributes ? ::fsync(handle) : ::fdatasync(handle); }));
#endif
}

struct CloseEntries {
    void operator()(DIR* entries) const { ::closedir(entries); }
};
using Entries = std::unique_ptr<DIR, CloseEntries>;

int open_entries(Name name, int flags, Entries& out) {
    Handle handle = kNoHandle;
    if (const int error = open_with(name, O_RDONLY | O_DIRECTORY | flags, handle)) return error;
    out.reset(::fdopendir(handle));
    if (out != nullptr) return 0;
    const int error = errno;
    ::close(handle);
    return error;
}

bool is_entry(std::string_view name) {
    return name != "." && name != "..";
}

// strerror_r() returns a string in glibc and an int in POSIX.
[[maybe_unused]] const char* text_of_error(const char* text, const char*) {
    return text;
}
[[maybe_unused]] const char* text_of_error(int, const char* buffer) {
    return buffer;
}

}  // namespace

// O_NONBLOCK keeps a FIFO from blocking the call.
int open(Name name, Access access, Handle& out, uint32_t permissions) {
    constexpr int kNew = O_NONBLOCK | O_NOFOLLOW | O_RDWR | O_CREAT | O_EXCL;
    switch (access) {
        case Access::read:
            return open_with(name, O_NONBLOCK | O_NOFOLLOW | O_RDONLY, out);
        case Access::read_following:
            return open_with(name, O_NONBLOCK | O_RDONLY, out);
        case Access::change:
            return open_with(name, O_NONBLOCK | O_NOFOLLOW | O_RDWR, out);
        case Access::create:
            return open_with(name, kNew, out, static_cast<mode_t>(kFileMode & permissions));
        case Access::temporary: {
            const int error = open_with(name, kNew, out, kPrivateMode);
            if (error == 0) remove_file(name);
            return error;
        }
        case Access::nameless:
#if defined(O_TMPFILE) && defined(__linux__)
            return open_with(name, O_TMPFILE | O_RDWR, out, kPrivateMode);
#else
            return ENOSYS;
#endif
        case Access::directory:
            return open_with(name, kWithoutContent | O_DIRECTORY, out);
        case Access::attributes:
            return open_with(name, kWithoutContent | O_NONBLOCK, out);
    }
    return EINVAL;
}

void close(Handle handle) {
    ::close(handle);
}

int read_attributes(Handle handle, Attributes& out) {
    struct stat found = {};
    return convert(::fstat(handle, &found), found, out);
}

int read_attributes(Name name, Attributes& out, bool follows_link) {
    struct stat found = {};
    const int flags = follows_link ? 0 : AT_SYMLINK_NOFOLLOW;
    return convert(::fstatat(directory_of(name), name.path, &found, flags), found, out);
}

int check_right(Name name, Right right) {
    if (right == Right::none) return error_of(::faccessat(directory_of(name), name.path, F_OK, 0));
#ifdef __ANDROID__
    constexpr int kFlags = 0;  // Android refuses all
#else
    constexpr int kFlags = AT_EACCESS;
#endif
    const int mode = right == Right::read ? R_OK : W_OK;
    return error_of(::faccessat(directory_of(name), name.path, mode, kFlags));
}

bool is_missing(int error) {
    return error == ENOENT || error == ESTALE;
}

int read(Handle handle, uint64_t offset, MutableBytes out, size_t& count) {
    const ssize_t done = repeated(
        [&] { return ::pread(handle, out.data(), out.size(), static_cast<off_t>(offset)); });
    count = done < 0 ? 0 : static_cast<size_t>(done);
    return done < 0 ? errno : 0;
}

int write(Handle handle, uint64_t offset, std::span<const Bytes> pieces, size_t& count) {
    if (pieces.size() > kPiecesMax) pieces = pieces.first(kPiecesMax);
    std::array<iovec, kPiecesMax> parts;
    for (size_t i = 0; i < pieces.size(); ++i) {
        // pwritev() only reads its buffers, but iovec has no const pointer.
        parts[i] = {const_cast<uint8_t*>(pieces[i].data()), pieces[i].size()};
    }
    const ssize_t done = repeated([&] {
        return ::pwritev(handle, parts.data(), static_cast<int>(pieces.size()),
                         static_cast<off_t>(offset));
    });
    count = done < 0 ? 0 : static_cast<size_t>(done);
    return done < 0 ? errno : 0;
}

int truncate(Handle handle, uint64_t size_bytes) {
    return error_of(repeated([&] { return ::ftruncate(handle, static_cast<off_t>(size_bytes)); }));
}

int reserve(Handle handle, uint64_t size_bytes) {
#ifdef __APPLE__
    Attributes before;
    if (const int error = read_attributes(handle, before)) return error;
    if (size_bytes <= before.size_bytes) return 0;
    fstore_t wanted = {F_ALLOCATEALL, F_PEOFPOSMODE, 0,
                       static_cast<off_t>(size_bytes - before.size_bytes), 0};
    if (repeated([&] { return ::fcntl(handle, F_PREALLOCATE, &wanted); }) >= 0)
        return truncate(handle, size_bytes);
    if (errno != ENOTSUP && errno != EINVAL) return errno;
    static constexpr uint8_t kZeros[16u << 10] = {};
    size_t count = 0;
    for (uint64_t done = before.size_bytes; done < size_bytes; done += count) {
        const Bytes piece(kZeros, std::min<uint64_t>(sizeof(kZeros), size_bytes - done));
        if (const int error = write(handle, done, {&piece, 1}, count)) return error;
    }
    return 0;
#else
    int error = EINTR;
    while (error == EINTR) error = ::posix_fallocate(handle, 0, static_cast<off_t>(size_bytes));
    return error;
#endif
}

int sync(Handle handle) {
    return sync_handle(handle, false);
}

int sync_directory(Name name) {
    Handle handle = kNoHandle;
    if (const int error = open_with(name, O_RDONLY | O_DIRECTORY, handle)) return error;
    const int error = sync_handle(handle, true);
    ::close(handle);
    return error;
}

#ifdef __linux__
bool set_direct(Handle handle, bool is_direct) {
    const int flags = ::fcntl(handle, F_GETFL);
    if (flags < 0) return false;
    return ::fcntl(handle, F_SETFL, is_direct ? flags | O_DIRECT : flags & ~O_DIRECT) == 0;
}

void begin_reading(Handle handle, uint64_t offset, uint64_t size_bytes) {
    ::posix_fadvise(handle, static_cast<off_t>(offset), static_cast<off_t>(size_bytes),
                    POSIX_FADV_WILLNEED);
}

int control_writing(Handle handle, Writing step, uint64_t offset, uint64_t size_bytes) {
    unsigned flags = 0;
    if (step == Writing::begin) flags = SYNC_FILE_RANGE_WRITE;
    if (step == Writing::wait) flags = SYNC_FILE_RANGE_WAIT_BEFORE;
    return error_of(::sync_file_range(handle, static_cast<off_t>(offset),
                                      static_cast<off_t>(size_bytes), flags));
}
#else
bool set_direct(Handle, bool) {
    return false;
}

void begin_reading(Handle, uint64_t, uint64_t) {}

int control_writing(Handle, Writing step, uint64_t, uint64_t) {
    return step == Writing::check ? ENOSYS : 0;
}
#endif

int make_directory(Name name, uint32_t permissions) {
    const auto mode = static_cast<mode_t>(kDirectoryMode & permissions);
    return error_of(::mkdirat(directory_of(name), name.path, mode));
}

int list(Name name, std::vector<std::string>& out) {
    Entries entries;
    if (const int error = open_entries(name, 0, entries)) return error;
    while (true) {
        errno = 0;
        const dirent* const entry = ::readdir(entries.get());
        if (entry == nullptr) return errno;
        if (is_entry(entry->d_name)) out.emplace_back(entry->d_name);
    }
}

int remove_file(Name name) {
    return error_of(::unlinkat(directory_of(name), name.path, 0));
}

int remove_directory(Name name) {
    return error_of(::unlinkat(directory_of(name), name.path, AT_REMOVEDIR));
}

void remove_tree(Name name) {
    if (remove_file(name) == 0) return;
    Entries entries;
    open_entries(name, O_NOFOLLOW, entries);
    while (const dirent* entry = entries == nullptr ? nullptr : ::readdir(entries.get())) {
        if (is_entry(entry->d_name)) remove_tree({::dirfd(entries.get()), entry->d_name});
    }
    remove_directory(name);
}

int link(Name from, Name to) {
    return error_of(::linkat(directory_of(from), from.path, directory_of(to), to.path, 0));
}

int rename(Name from, Name to) {
    return error_of(::renameat(directory_of(from), from.path, directory_of(to), to.path));
}

int rename_to_new([[maybe_unused]] Name from, [[maybe_unused]] Name to) {
#if defined(__APPLE__)
    const int error = error_of(
        ::renameatx_np(directory_of(from), from.path, directory_of(to), to.path, RENAME_EXCL));
#elif defined(__GLIBC__)
    const int error = error_of(
        ::renameat2(directory_of(from), from.path, directory_of(to), to.path, RENAME_NOREPLACE));
#elif defined(__linux__) && !defined(__ANDROID__)  // Android 8 kills an app for this call
    constexpr unsigned kNoReplace = 1;  // other C libraries lack the function
    const int error = error_of(static_cast<int>(::syscall(
        SYS_renameat2, directory_of(from), from.path, directory_of(to), to.path, kNoReplace)));
#else
    const int error = ENOSYS;
#endif
    return error == EINVAL || error == ENOTSUP ? ENOSYS : error;
}

void copy_permissions(const std::optional<Attributes>& from, Handle to) {
    const bool is_kept = from && ::fchown(to, from->user, from->group) == 0;
    ::fchmod(to, is_kept ? static_cast<mode_t>(from->mode & 0666) : kPrivateMode);
}

void copy_owner(const Attributes& from, Name to) {
    [[maybe_unused]] const int result =
        ::fchownat(directory_of(to), to.path, from.user, from.group, AT_SYMLINK_NOFOLLOW);
}

bool is_superuser() {
    return ::geteuid() == 0;
}

int read_disk_space(Name directory, DiskSpace& out) {
    Handle handle = kNoHandle;
    if (const int error = open_with(directory, kWithoutContent, handle)) return error;
    struct statvfs disk = {};
    const int error = error_of(::fstatvfs(handle, &disk));
    ::close(handle);
    out = {uint64_t{disk.f_blocks} * disk.f_frsize, uint64_t{disk.f_bavail} * disk.f_frsize};
    if (is_superuser() && disk.f_bfree > disk.f_bavail)
        out.superuser_bytes = uint64_t{disk.f_bfree - disk.f_bavail} * disk.f_frsize;
    return error;
}

// Unlike a process lock (F_SETLK), the lock of an open file description is not lost when other code
// of the process opens and closes the file, for example to copy it.
int lock(Handle handle, Lock kind, Range range, bool waits) {
    struct flock wanted = {};
    wanted.l_type = F_UNLCK;
    if (kind == Lock::shared) wanted.l_type = F_RDLCK;
    if (kind == Lock::exclusive) wanted.l_type = F_WRLCK;
    wanted.l_whence = SEEK_SET;
    wanted.l_start = static_cast<off_t>(range.offset);
    wanted.l_len = static_cast<off_t>(range.length);
    const int error = error_of(
        repeated([&] { return ::fcntl(handle, waits ? F_OFD_SETLKW : F_OFD_SETLK, &wanted); }));
    return error == EACCES ? EAGAIN : error;
}

int find_lock(Handle handle, Lock& kind, uint64_t& length) {
    struct flock found = {};
    found.l_type = F_WRLCK;
    found.l_whence = SEEK_SET;
    const int error = error_of(repeated([&] { return ::fcntl(handle, F_OFD_GETLK, &found); }));
    kind = Lock::none;
    if (found.l_type == F_RDLCK) kind = Lock::shared;
    if (found.l_type == F_WRLCK) kind = Lock::exclusive;
    length = static_cast<uint64_t>(found.l_len);
    return error;
}

int absolute_path(const char* path, std::string& out) {
    out = path;
    if (is_absolute(out)) return 0;
    const std::unique_ptr<char, decltype(&std::free)> current(::getcwd(nullptr, 0), std::free);
    if (current == nullptr) return errno;
    out.insert(0, 1, '/').insert(0, current.get());
    return 0;
}

bool is_absolute(std::string_view path) {
    return path.starts_with('/');
}

std::string error_text(int error) {
    std::array<char, 256> buffer = {};
    return text_of_error(::strerror_r(error, buffer.data(), buffer.size()), buffer.data());
}

}  // namespace grape::base::system
