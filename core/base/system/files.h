// The calls of the operating system on files. Each system has its own source file. Most code uses
// core/base/file.h instead, which adds messages, faults for tests and the checks of strict_files.h.
//
// Functions that return an int return 0 or an errno value, also on Windows. They repeat interrupted
// calls. Only those that return strings allocate memory. Paths are UTF-8. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace grape::base::system {

using Bytes = std::span<const uint8_t>;
using MutableBytes = std::span<uint8_t>;

// A descriptor, or a handle of Windows, of which only 32 bits are significant.
using Handle = int;
inline constexpr Handle kNoHandle = -1;

#ifdef _WIN32
inline constexpr std::string_view kSeparators = "/\\";
#else
inline constexpr std::string_view kSeparators = "/";
#endif

struct Name {
    Handle directory;  // kNoHandle: the working directory
    const char* path;
};

enum class Access : uint8_t {
    read,            // does not follow a symbolic link, except on Windows
    read_following,  // does
    change,          // reads and writes an existing file
    create,          // fails if the name exists
    temporary,       // like `create`, for a file that ends with its handle
    nameless,        // like `temporary`, but the name is that of a directory; often not supported
    directory,       // only for Name::directory; needs no permission to read on Linux
    attributes,      // only for read_attributes(); likewise
};
// `permissions` is a mask for the mode of a new file or directory; see permissions.h.
inline constexpr uint32_t kAllPermissions = 0777;
int open(Name name, Access access, Handle& out, uint32_t permissions = kAllPermissions);
void close(Handle handle);

struct Attributes {
    enum class Kind : uint8_t { file, directory, other } kind = Kind::other;
    uint64_t size_bytes = 0;
    uint64_t device = 0, number = 0;  // identify the file
    uint64_t links = 0;
    uint32_t user = 0, group = 0, mode = 0;  // 0 on Windows

    bool is_same_file(const Attributes& other) const {
        return device == other.device && number == other.number;
    }
};
int read_attributes(Handle handle, Attributes& out);
int read_attributes(Name name, Attributes& out, bool follows_link = true);
enum class Right : uint8_t { none, read, write };  // `none` only needs the file to exist
int check_right(Name name, Right right);
// Whether an error means that there is no such file.
bool is_missing(int error);

// These may transfer fewer bytes than requested. Reading 0 bytes means that the file has ended.
inline constexpr size_t kPiecesMax = 256;
int read(Handle handle, uint64_t offset, MutableBytes out, size_t& count);
int write(Handle handle, uint64_t offset, std::span<const Bytes> pieces, size_t& count);
int truncate(Handle handle, uint64_t size_bytes);
// Extends a file without data to this size. It has zeros, for which the disk then has room.
int reserve(Handle handle, uint64_t size_bytes);
// Returns when the data and the size of the file would survive a power loss.
int sync(Handle handle);
int sync_directory(Name name);

// Hints, which some systems do not have; see File.
bool set_direct(Handle handle, bool is_direct);
void begin_reading(Handle handle, uint64_t offset, uint64_t size_bytes);
enum class Writing : uint8_t { check, begin, wait };
int control_writing(Handle handle, Writing step, uint64_t offset, uint64_t size_bytes);

int make_directory(Name name, uint32_t permissions = kAllPermissions);
// Appends the names in a directory, without "." and "..".
int list(Name name, std::vector<std::string>& out);
int remove_file(Name name);
int remove_directory(Name name);
// Removes as much as possible, and follows no symbolic links.
void remove_tree(Name name);
int link(Name from, Name to);
// Replaces a file, or an empty directory.
int rename(Name from, Name to);
// Returns EEXIST if the new name is taken, and ENOSYS if the file system cannot promise that.
int rename_to_new(Name from, Name to);

// These ignore failures, because some file systems have no owners.
void copy_permissions(const std::optional<Attributes>& from, Handle to);  // nothing: only the user
void copy_owner(const Attributes& from, Name to);
bool is_superuser();

struct DiskSpace {
    uint64_t total_bytes = 0, free_bytes = 0;  // free for this process
    uint64_t superuser_bytes = 0;              // further free bytes, if it runs as root
};
int read_disk_space(Name directory, DiskSpace& out);

// A lock belongs to its handle, so it also excludes other handles of this process. It ends when the
// process does. Windows refuses to read and write locked bytes, and unlocks only whole locks.
enum class Lock : uint8_t { none, shared, exclusive };
struct Range {
    uint64_t offset = 0, length = 0;  // length 0: without an end
};
// Returns EAGAIN if another handle has a conflicting lock, unless it `waits`.
int lock(Handle handle, Lock kind, Range range, bool waits = false);
// Finds the length of another handle's lock. Returns ENOSYS on Windows.
int find_lock(Handle handle, Lock& kind, uint64_t& length);

// Resolves a path against the working directory.
int absolute_path(const char* path, std::string& out);
// Finds the user's folder for temporary files.
int temporary_folder(std::string& out);
bool is_absolute(std::string_view path);
// The system's text for an errno value.
std::string error_text(int error);

}  // namespace grape::base::system
