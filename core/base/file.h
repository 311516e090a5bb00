// File: access to files and directories through system/files.h. It continues partial
// calls, names the path and the system's reason in errors, and lets tests inject faults.
//
// Invariants: opening a file never truncates it, and creating a file never replaces one. No file
// is opened, created or deleted through a path whose marker is gone (path.h).
// Only read_at() and size() are thread-safe. Other functions of a File need exclusive access.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/path.h"
#include "core/base/result.h"

namespace grape::base {

enum class FileOperation : uint8_t {
    open,
    create,
    read,
    write,
    sync,
    truncate,
    map,
    remove,
    link,
    list,
    make_directory,
    sync_directory,
};

// Makes file operations fail in tests; production code passes a null pointer. Implementations must
// be thread-safe, because many threads share one object.
class FileFaults {
  public:
    virtual ~FileFaults() = default;
    // Called before each operation. Returns 0 to continue, or the errno with which it fails. For
    // reads and writes, `*bytes` is the size. To simulate a partial write, an implementation lowers
    // it: that many bytes reach the file, also if before() returns an error. If it returns 0, File
    // calls it again for the remaining bytes.
    virtual int before(FileOperation operation, const std::string& path, size_t* bytes) = 0;
};

// Returns an error such as "write: path: No space left on device". The code is not_found for
// ENOENT, nomem for ENOMEM and io for all others.
Status errno_status(int error, const char* context, const std::string& path);

class File {
  public:
    enum class Mode : uint8_t {
        read,    // an existing file, read-only
        change,  // an existing file, for reading and writing
        create,  // a new file; fails if the name exists
    };
    // Returns an error if the path is not a regular file. Does not follow a symbolic link and does
    // not block on a FIFO.
    static Result<File> open(const Path& path, Mode mode, FileFaults* faults);

    File() = default;
    ~File() { close(); }
    File(File&& other) noexcept;
    File& operator=(File&& other) noexcept;

    bool is_open() const { return descriptor_ != system::kNoHandle; }
    system::Handle descriptor() const { return descriptor_; }
    // Where the content begins in the file of descriptor(). Not 0 for the member of a bundle.
    uint64_t start() const { return member_.offset; }
    // For messages only.
    const std::string& path() const { return path_; }

    Result<uint64_t> size() const;
    // Fills `out`. Returns Code::corrupt if the file ends before that.
    Status read_at(uint64_t offset, MutableBytes out) const;
    // Asks the system to load a range into its cache, and does not wait for it.
    void begin_reading(uint64_t offset, uint64_t size_bytes) const;
    // Writes the pieces one after another, starting at `offset`.
    Status write_at(uint64_t offset, std::span<const Bytes> pieces);
    Status write_at(uint64_t offset, Bytes bytes);
    // Makes later writes bypass the page cache (O_DIRECT) if the file system supports it. Buffers,
    // offsets and sizes must then be multiples of a page. If the system rejects such a write, it is
    // repeated through the cache, and so are all later writes.
    void bypass_cache();
    void use_cache();
    bool bypasses_cache() const { return bypasses_cache_; }
    Status truncate(uint64_t size_bytes);
    // Makes the data and the size of the file durable.
    Status sync();
    // Returns whether begin_writing() and wait_for_writing() have an effect on this system.
    bool can_begin_writing() const;
    // begin_writing() starts writing a range to the disk; wait_for_writing() waits for writes in a
    // range that have started. Neither makes data durable: only sync() does.
    Status begin_writing(uint64_t offset, uint64_t size_bytes);
    Status wait_for_writing(uint64_t offset, uint64_t size_bytes);
    // Returns 0 or an errno value; see system::lock().
    int lock(system::Lock kind, system::Range range, bool waits = false) const;
    void close();

  private:
    Status fault(FileOperation operation, const char* context, size_t* bytes) const;
    Status sync_range(uint64_t offset, uint64_t size_bytes, system::Writing step);

    std::string path_;
    FileFaults* faults_ = nullptr;
    system::Handle descriptor_ = system::kNoHandle;
    std::shared_ptr<const Bundle> bundle_;  // if set, it owns the descriptor
    system::Range member_;
    bool bypasses_cache_ = false;
};

// A file that contains the files of a directory, each in one piece. Path::into() makes them
// readable as if they were unpacked. Immutable.
struct Bundle {
    std::string path;  // of `file`
    File file;
    // By their names within the directory, such as "store/CURRENT". All lie within `file`.
    std::map<std::string, system::Range, std::less<>> members;
};

bool exists(const Path& path);
// Returns Code::io if a file that is being written has lost its name, and so all its data.
Status check_not_deleted(const Path& path);
// Returns the space of the file system that this process may still use.
Result<uint64_t> free_disk_bytes(const Path& directory);
// Deletes a file. Succeeds if the file does not exist.
Status remove_file(const Path& path, FileFaults* faults);
// Gives a file a second name in the same file system (a hard link). Never replaces another file.
Status link_file(const Path& from, const Path& to, FileFaults* faults);
// Renames a file, but never replaces another: returns Code::exists if the new name is taken. On
// file systems without such a call and without hard links, the check and the rename are two steps.
Status rename_to_new(const Path& from, const Path& to);
// Renames a file, and replaces any file with the new name.
Status replace_file(const Path& from, const Path& to);
// Takes the rights that the path does not allow (path.h) away from an existing file or directory.
void restrict_permissions(const Path& path);
// Renames a directory. The new name must be free, or that of an empty directory.
Status rename_directory(const Path& from, const Path& to);
// Deletes a directory if it is empty.
void remove_empty_directory(const Path& path) noexcept;
// Deletes a directory with all that it contains, as far as possible. Follows no symbolic links.
void remove_tree(const Path& path) noexcept;
// Makes created, renamed and deleted names in a directory durable.
Status sync_directory(const Path& path, FileFaults* faults);
// Creates a directory if it does not exist, and makes its name durable.
Status make_directory(const Path& path, FileFaults* faults);
// Returns Code::exists if something exists at `path`.
Status make_new_directory(const Path& path, FileFaults* faults);
// Creates the file `name` in a directory, and the directory if it does not exist.
Result<File> create_in(const Path& directory, const std::string& name, FileFaults* faults);
// Returns the names in a directory without "." and "..", or an empty list if it does not exist.
Result<std::vector<std::string>> list_directory(const Path& path, FileFaults* faults);

// Returns the name of a numbered file: at least six digits and a suffix, such as "000017.vec".
std::string numbered_name(uint64_t number, std::string_view suffix);
// Returns the number in such a name, or 0 if numbered_name() would not create this name.
uint64_t number_of_name(std::string_view name, std::string_view suffix);
// Returns the numbers of all files with this suffix, in ascending order.
Result<std::vector<uint64_t>> list_numbered(const Path& directory, std::string_view suffix,
                                            FileFaults* faults);

// std::make_shared for code that is compiled without RTTI. UndefinedBehaviorSanitizer needs the
// type information of the pointer's counter.
std::shared_ptr<File> share(File file);

}  // namespace grape::base
