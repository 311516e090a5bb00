// files.h for Windows. It relies on no POSIX semantics, which only newer file systems have.
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <cwchar>
#include <map>
#include <new>
#include <utility>

#include "core/base/system/windows.h"

namespace grape::base::system {

int windows::last_error() {
    static constexpr std::pair<DWORD, int> kErrors[] = {
        {ERROR_FILE_NOT_FOUND, ENOENT},
        {ERROR_PATH_NOT_FOUND, ENOENT},
        {ERROR_INVALID_DRIVE, ENOENT},
        {ERROR_BAD_NETPATH, ENOENT},
        {ERROR_BAD_NET_NAME, ENOENT},
        {ERROR_FILE_EXISTS, EEXIST},
        {ERROR_ALREADY_EXISTS, EEXIST},
        {ERROR_ACCESS_DENIED, EACCES},
        {ERROR_SHARING_VIOLATION, EBUSY},
        {ERROR_USER_MAPPED_FILE, EBUSY},
        {ERROR_LOCK_VIOLATION, EAGAIN},
        {ERROR_DISK_FULL, ENOSPC},
        {ERROR_HANDLE_DISK_FULL, ENOSPC},
        {ERROR_NOT_ENOUGH_MEMORY, ENOMEM},
        {ERROR_OUTOFMEMORY, ENOMEM},
        {ERROR_COMMITMENT_LIMIT, ENOMEM},
        {ERROR_DIR_NOT_EMPTY, ENOTEMPTY},
        {ERROR_DIRECTORY, ENOTDIR},
        {ERROR_WRITE_PROTECT, EROFS},
        {ERROR_NOT_SAME_DEVICE, EXDEV},
        {ERROR_TOO_MANY_OPEN_FILES, EMFILE},
        {ERROR_FILENAME_EXCED_RANGE, ENAMETOOLONG},
        {ERROR_INSUFFICIENT_BUFFER, ENAMETOOLONG},
        {ERROR_NO_UNICODE_TRANSLATION, EILSEQ},
        {ERROR_INVALID_NAME, EINVAL},
        {ERROR_INVALID_PARAMETER, EINVAL},
        {ERROR_INVALID_FUNCTION, ENOSYS},
        {ERROR_NOT_SUPPORTED, ENOSYS},
        {ERROR_BROKEN_PIPE, EPIPE},
        {ERROR_NO_DATA, EPIPE},
    };
    const DWORD error = GetLastError();
    for (const auto& [known, value] : kErrors) {
        if (known == error) return value;
    }
    return EIO;
}

std::wstring windows::to_utf16(std::string_view text) {
    std::wstring out(text.size(), L'\0');
    const auto size = static_cast<int>(text.size());
    // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): `size` is its size
    const int made = MultiByteToWideChar(CP_UTF8, 0, text.data(), size, out.data(), size);
    out.resize(static_cast<size_t>(made));
    return out;
}

std::string windows::to_utf8(std::wstring_view text) {
    std::string out(3 * text.size(), '\0');
    const int made =
        WideCharToMultiByte(CP_UTF8, 0, text.data(), static_cast<int>(text.size()), out.data(),
                            static_cast<int>(out.size()), nullptr, nullptr);
    out.resize(static_cast<size_t>(made));
    return out;
}

namespace {

using windows::error_of;
using windows::last_error;
using windows::native;

constexpr DWORD kShareAll = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE;
constexpr size_t kTransferBytesMax = 64u << 20;

// The paths by which directories were opened. Windows knows their current paths, except on some RAM
// disks and, under Wine, if they are long.
class OpenedPaths {
  public:
    // Returns false if there is no memory.
    bool add(Handle handle, const wchar_t* path) {
        try {
            const Locked lock(guard_);
            paths_[handle] = path;
            return true;
        } catch (const std::bad_alloc&) {
            return false;
        }
    }
    void remove(Handle handle) {
        const Locked lock(guard_);
        paths_.erase(handle);
    }
    // Returns the length, or 0 if the path is not known or does not fit.
    DWORD copy(Handle handle, std::span<wchar_t> out) {
        const Locked lock(guard_);
        const auto found = paths_.find(handle);
        if (found == paths_.end() || found->second.size() >= out.size()) return 0;
        return static_cast<DWORD>(found->second.copy(out.data(), out.size()));
    }

  private:
    struct Locked {
        explicit Locked(SRWLOCK& given) : held(given) { AcquireSRWLockExclusive(&held); }
        ~Locked() { ReleaseSRWLockExclusive(&held); }
        Locked(const Locked&) = delete;
        Locked& operator=(const Locked&) = delete;
        SRWLOCK& held;
    };
    SRWLOCK guard_ = SRWLOCK_INIT;
    std::map<Handle, std::wstring> paths_;
};

// Never destroyed, because threads may still run while the process exits.
OpenedPaths& opened_paths() {
    alignas(OpenedPaths) static std::byte room[sizeof(OpenedPaths)];
    static auto* const paths = new (room) OpenedPaths;
    return *paths;
}

// A Name as a full path that begins with "\\?\", so that it may exceed 260 characters.
class FullPath {
  public:
    explicit FullPath(Name name) : error_(resolve(name)) {}

    int error() const { return error_; }
    const wchar_t* text() const { return text_.data(); }
    size_t size() const { return std::wcslen(text()); }
    // Replaces all after `size` characters by the name of an entry. Returns false if it is too
    // long.
    bool set_entry(size_t size, std::wstring_view entry) {
        text_[size] = L'\0';
        if (size + entry.size() + 2 > kSizeMax) return false;
        if (text_[size - 1] != L'\\') text_[size++] = L'\\';
        *std::ranges::copy(entry, &text_[size]).out = L'\0';
        return true;
    }
    void cut(size_t size) { text_[size] = L'\0'; }

  private:
    static constexpr DWORD kSizeMax = 4096;
    static constexpr std::wstring_view kLong = L"\\\\?\\", kLongNetwork = L"\\\\?\\UNC";

    int resolve(Name name) {
        std::array<wchar_t, kSizeMax> given;
        DWORD size = 0;
        if (name.directory != kNoHandle) {
            size = GetFinalPathNameByHandleW(native(name.directory), given.data(), kSizeMax, 0);
            if (size == 0) size = opened_paths().copy(name.directory, given);
            if (size == 0) return last_error();
            if (size + 2 > kSizeMax) return ENAMETOOLONG;
            given[size++] = L'\\';
        }
        if (MultiByteToWideChar(CP_UTF8, MB_ERR_INVALID_CHARS, name.path, -1, &given[size],
                                static_cast<int>(kSizeMax - size)) == 0) {
            return last_error();
        }
        // With the prefix, ".." could lead above the drive.
        wchar_t* plain = given.data();
        if (std::wstring_view(plain).starts_with(kLongNetwork)) {
            plain += kLongNetwork.size() - 1;
            *plain = L'\\';
        } else if (std::wstring_view(plain).starts_with(kLong) && plain[5] == L':') {
            plain += kLong.size();
        }
        std::array<wchar_t, kSizeMax - kLongNetwork.size()> full;
        size = GetFullPathNameW(plain, static_cast<DWORD>(full.size()), full.data(), nullptr);
        if (size == 0) return *plain == L'\0' ? ENOENT : last_error();
        if (size >= full.size()) return ENAMETOOLONG;
        set({full.data(), size});
        return 0;
    }

    void set(std::wstring_view full) {
        std::wstring_view prefix = kLong;
        if (full.starts_with(kLong) || full.starts_with(L"\\\\.\\")) {
            prefix = {};
        } else if (full.starts_with(L"\\\\")) {
            prefix = kLongNetwork;
            full.remove_prefix(1);
        }
        *std::ranges::copy(full, std::ranges::copy(prefix, text_.data()).out).out = L'\0';
    }

    std::array<wchar_t, kSizeMax> text_;
    const int error_;
};

// Virus scanners and search indexers open new files for a moment, which blocks other calls.
constexpr DWORD kPauseMsMax = 1024;

// A deleted file keeps its name until its last handle is closed. Only the status of the kernel
// tells that from a lack of rights.
int open_with(Name name, DWORD rights, DWORD creation, DWORD flags, Handle& out) {
    constexpr uint32_t kDeletePending = 0xC0000056;
    static const auto last_status =
        reinterpret_cast<uint32_t(WINAPI*)()>(reinterpret_cast<void (*)()>(
            GetProcAddress(GetModuleHandleW(L"ntdll.dll"), "RtlGetLastNtStatus")));
    out = kNoHandle;
    const FullPath path(name);
    if (path.error() != 0) return path.error();
    for (DWORD pause_ms = 1;; pause_ms *= 2) {
        const HANDLE opened =
            CreateFileW(path.text(), rights, kShareAll, nullptr, creation, flags, nullptr);
        out = static_cast<Handle>(reinterpret_cast<intptr_t>(opened));
        int error = error_of(opened != INVALID_HANDLE_VALUE);
        if (error == EACCES && last_status != nullptr && last_status() == kDeletePending)
            error = creation == CREATE_NEW ? EBUSY : ENOENT;
        if (error != EBUSY || pause_ms > kPauseMsMax) return error;
        Sleep(pause_ms);
    }
}

OVERLAPPED position(uint64_t offset) {
    OVERLAPPED at = {};
    at.Offset = static_cast<DWORD>(offset);
    at.OffsetHigh = static_cast<DWORD>(offset >> 32);
    return at;
}

template <typename Call>
int patiently(const Call& call) {
    for (DWORD pause_ms = 1;; pause_ms *= 2) {
        const int error = error_of(call());
        if ((error != EACCES && error != EBUSY) || pause_ms > kPauseMsMax) return error;
        Sleep(pause_ms);
    }
}

int move(Name from, Name to, DWORD flags) {
    const FullPath old_path(from), new_path(to);
    if (old_path.error() != 0) return old_path.error();
    if (new_path.error() != 0) return new_path.error();
    return patiently([&] {
        return MoveFileExW(old_path.text(), new_path.text(), flags | MOVEFILE_WRITE_THROUGH);
    });
}

// Calls `visit` for each entry of a directory. `visit` may change the end of the path.
template <typename Visit>
int for_each_entry(FullPath& path, const Visit& visit) {
    const size_t size = path.size();
    if (!path.set_entry(size, L"*")) return ENAMETOOLONG;
    WIN32_FIND_DATAW entry;
    const struct Search {
        HANDLE handle;
        ~Search() { FindClose(handle); }
    } search{FindFirstFileW(path.text(), &entry)};
    for (bool more = search.handle != INVALID_HANDLE_VALUE; more;) {
        const std::wstring_view name = entry.cFileName;
        if (name != L"." && name != L"..") visit(name);
        more = FindNextFileW(search.handle, &entry) != 0;
    }
    path.cut(size);
    return GetLastError() == ERROR_NO_MORE_FILES ? 0 : last_error();
}

void remove_all(FullPath& path) {
    const DWORD kind = GetFileAttributesW(path.text());
    if (kind == INVALID_FILE_ATTRIBUTES) return;
    if ((kind & FILE_ATTRIBUTE_DIRECTORY) == 0) {
        patiently([&] { return DeleteFileW(path.text()); });
        return;
    }
    if ((kind & FILE_ATTRIBUTE_REPARSE_POINT) == 0) {
        for_each_entry(path, [&path, size = path.size()](std::wstring_view entry) {
            if (path.set_entry(size, entry)) remove_all(path);
        });
    }
    RemoveDirectoryW(path.text());
}

}  // namespace

int open(Name name, Access access, Handle& out, uint32_t) {
    constexpr DWORD kBoth = GENERIC_READ | GENERIC_WRITE;
    switch (access) {
        case Access::read:
        case Access::read_following:
            return open_with(name, GENERIC_READ, OPEN_EXISTING, 0, out);
        case Access::change:
            return open_with(name, kBoth, OPEN_EXISTING, 0, out);
        case Access::create:
            return open_with(name, kBoth, CREATE_NEW, FILE_ATTRIBUTE_NORMAL, out);
        case Access::temporary:
            return open_with(name, kBoth, CREATE_NEW,
                             FILE_ATTRIBUTE_TEMPORARY | FILE_FLAG_DELETE_ON_CLOSE, out);
        case Access::nameless:
            return ENOSYS;
        case Access::directory:
            if (const int error = open(name, Access::attributes, out)) return error;
            if (const FullPath path(name);
                path.error() == 0 && opened_paths().add(out, path.text()))
                return 0;
            close(std::exchange(out, kNoHandle));
            return ENOMEM;
        case Access::attributes:
            return open_with(name, FILE_READ_ATTRIBUTES, OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS,
                             out);
    }
    return EINVAL;
}

void close(Handle handle) {
    opened_paths().remove(handle);
    CloseHandle(native(handle));
}

int read_attributes(Handle handle, Attributes& out) {
    BY_HANDLE_FILE_INFORMATION found;
    if (GetFileInformationByHandle(native(handle), &found) == 0) return last_error();
    out = {};
    const DWORD kind = found.dwFileAttributes;
    if ((kind & FILE_ATTRIBUTE_DIRECTORY) == 0) {
        out.kind = Attributes::Kind::file;
    } else {
        out.kind = Attributes::Kind::directory;
    }
    out.size_bytes = uint64_t{found.nFileSizeHigh} << 32 | found.nFileSizeLow;
    out.device = found.dwVolumeSerialNumber;
    out.number = uint64_t{found.nFileIndexHigh} << 32 | found.nFileIndexLow;
    out.links = found.nNumberOfLinks;
    return 0;
}

int read_attributes(Name name, Attributes& out, bool follows_link) {
    Handle handle = kNoHandle;
    if (const int error = open(name, Access::attributes, handle)) return error;
    const int error = read_attributes(handle, out);
    close(handle);
    if (!follows_link && out.kind == Attributes::Kind::directory &&
        (GetFileAttributesW(FullPath(name).text()) & FILE_ATTRIBUTE_REPARSE_POINT) != 0) {
        out.kind = Attributes::Kind::other;
    }
    return error;
}

int check_right(Name name, Right right) {
    DWORD rights = FILE_READ_ATTRIBUTES;
    if (right == Right::read) rights = GENERIC_READ;
    if (right == Right::write) rights = GENERIC_WRITE;
    Handle handle = kNoHandle;
    const int error = open_with(name, rights, OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, handle);
    if (error == 0) close(handle);
    return error;
}

bool is_missing(int error) {
    return error == ENOENT;
}

int read(Handle handle, uint64_t offset, MutableBytes out, size_t& count) {
    OVERLAPPED at = position(offset);
    DWORD done = 0;
    const auto size = static_cast<DWORD>(std::min(out.size(), kTransferBytesMax));
    const BOOL succeeded = ReadFile(native(handle), out.data(), size, &done, &at);
    count = done;
    return error_of(succeeded != 0 || GetLastError() == ERROR_HANDLE_EOF);
}

int write(Handle handle, uint64_t offset, std::span<const Bytes> pieces, size_t& count) {
    count = 0;
    for (const Bytes piece : pieces) {
        OVERLAPPED at = position(offset + count);
        DWORD done = 0;
        const auto size = static_cast<DWORD>(std::min(piece.size(), kTransferBytesMax));
        if (size != 0 && WriteFile(native(handle), piece.data(), size, &done, &at) == 0)
            return last_error();
        count += done;
        if (done != piece.size()) break;
    }
    return 0;
}

int truncate(Handle handle, uint64_t size_bytes) {
    FILE_END_OF_FILE_INFO end = {};
    end.EndOfFile.QuadPart = static_cast<LONGLONG>(size_bytes);
    return error_of(
        SetFileInformationByHandle(native(handle), FileEndOfFileInfo, &end, sizeof(end)));
}

int reserve(Handle handle, uint64_t size_bytes) {
    return truncate(handle, size_bytes);  // files are not sparse
}

int sync(Handle handle) {
    return error_of(FlushFileBuffers(native(handle)));
}

// Only NTFS and ReFS can flush a directory, and only with the right to add files to it. Other file
// systems write a name when the file is flushed.
int sync_directory(Name name) {
    Handle handle = kNoHandle;
    int error =
        open_with(name, FILE_APPEND_DATA, OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, handle);
    if (error == 0) {
        error = sync(handle);
        close(handle);
    }
    return error == EACCES || error == ENOSYS || error == EINVAL ? 0 : error;
}

bool set_direct(Handle, bool) {
    return false;
}

void begin_reading(Handle, uint64_t, uint64_t) {}

int control_writing(Handle, Writing step, uint64_t, uint64_t) {
    return step == Writing::check ? ENOSYS : 0;
}

int make_directory(Name name, uint32_t) {
    const FullPath path(name);
    if (path.error() != 0) return path.error();
    const int error = error_of(CreateDirectoryW(path.text(), nullptr));
    return error == EACCES && check_right(name, Right::none) == 0 ? EEXIST : error;  // a drive
}

int list(Name name, std::vector<std::string>& out) {
    FullPath path(name);
    if (path.error() != 0) return path.error();
    return for_each_entry(
        path, [&out](std::wstring_view entry) { out.push_back(windows::to_utf8(entry)); });
}

int remove_file(Name name) {
    const FullPath path(name);
    if (path.error() != 0) return path.error();
    return patiently([&] { return DeleteFileW(path.text()); });
}

int remove_directory(Name name) {
    const FullPath path(name);
    return path.error() != 0 ? path.error() : error_of(RemoveDirectoryW(path.text()));
}

void remove_tree(Name name) {
    FullPath path(name);
    if (path.error() == 0) remove_all(path);
}

int link(Name from, Name to) {
    const FullPath old_path(from), new_path(to);
    if (old_path.error() != 0) return old_path.error();
    if (new_path.error() != 0) return new_path.error();
    return error_of(CreateHardLinkW(new_path.text(), old_path.text(), nullptr));
}

int rename(Name from, Name to) {
    Attributes moved;
    if (const int error = read_attributes(from, moved)) return error;
    if (moved.kind != Attributes::Kind::directory) return move(from, to, MOVEFILE_REPLACE_EXISTING);
    const int error = remove_directory(to);
    return error == 0 || error == ENOENT ? move(from, to, 0) : error;
}

int rename_to_new(Name from, Name to) {
    return move(from, to, 0);
}

// New files inherit the permissions of their directory.
void copy_permissions(const std::optional<Attributes>&, Handle) {}

void copy_owner(const Attributes&, Name) {}

bool is_superuser() {
    return false;
}

int read_disk_space(Name directory, DiskSpace& out) {
    FullPath path(directory);
    if (path.error() != 0) return path.error();
    if (!path.set_entry(path.size(), L"")) return ENAMETOOLONG;
    ULARGE_INTEGER free_bytes, total_bytes;
    if (GetDiskFreeSpaceExW(path.text(), &free_bytes, &total_bytes, nullptr) == 0)
        return last_error();
    out = {total_bytes.QuadPart, free_bytes.QuadPart};
    return 0;
}

int lock(Handle handle, Lock kind, Range range, bool waits) {
    OVERLAPPED at = position(range.offset);
    const uint64_t length = range.length != 0 ? range.length : INT64_MAX - range.offset;
    const auto low = static_cast<DWORD>(length), high = static_cast<DWORD>(length >> 32);
    if (kind == Lock::none) return error_of(UnlockFileEx(native(handle), 0, low, high, &at));
    const DWORD flags = (kind == Lock::exclusive ? DWORD{LOCKFILE_EXCLUSIVE_LOCK} : 0) |
                        (waits ? 0 : DWORD{LOCKFILE_FAIL_IMMEDIATELY});
    return error_of(LockFileEx(native(handle), flags, 0, low, high, &at));
}

int find_lock(Handle, Lock&, uint64_t&) {
    return ENOSYS;
}

int absolute_path(const char* path, std::string& out) {
    const std::wstring given = windows::to_utf16(path);
    std::wstring full(GetFullPathNameW(given.c_str(), 0, nullptr, nullptr), L'\0');
    const DWORD size =
        GetFullPathNameW(given.c_str(), static_cast<DWORD>(full.size()), full.data(), nullptr);
    if (size == 0) return last_error();
    if (size >= full.size()) return EAGAIN;  // the working directory has changed meanwhile
    out = windows::to_utf8({full.data(), size});
    return 0;
}

bool is_absolute(std::string_view path) {
    const auto is_separator = [](char each) { return each == '/' || each == '\\'; };
    if (path.size() < 3) return false;
    return path[1] == ':' ? is_separator(path[2]) : is_separator(path[0]) && is_separator(path[1]);
}

std::string error_text(int error) {
    if (error == EBUSY) return "The file is in use by another program";
    std::array<char, 256> buffer = {};
    strerror_s(buffer.data(), buffer.size(), error);
    return buffer.data();
}

}  // namespace grape::base::system
