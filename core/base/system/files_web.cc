// files.h for WebAssembly. The program that loads the module provides the files: see
// bindings/web/src/files.ts. They have no owners and no links, and a change of a directory is
// durable at once.
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>

#include "core/base/system/files.h"

// These return a result that is not negative, or the negated position of an error in kErrors. Sizes
// and offsets are doubles, because that is what JavaScript computes with.
extern "C" {
int grape_web_open(int directory, const char* path, int creates);
int grape_web_close(int handle);
// Writes whether it is a directory, its size and its number. A null path means `directory` itself.
int grape_web_describe(int directory, const char* path, double* out);
int grape_web_read(int handle, double offset, uint8_t* data, size_t size);
int grape_web_write(int handle, double offset, const uint8_t* data, size_t size);
int grape_web_truncate(int handle, double size);
int grape_web_sync(int handle);
int grape_web_make_directory(int directory, const char* path);
// Writes the names, each with a zero byte at its end, if they fit. Returns their size.
int grape_web_list(int directory, const char* path, char* names, size_t size);
// Removes a file (kind 0), an empty directory (1), or whatever it is with all its content (2).
int grape_web_remove(int directory, const char* path, int kind);
int grape_web_rename(int directory, const char* path, int new_directory, const char* new_path,
                     int replaces);
// Writes the total and the free bytes.
int grape_web_space(int directory, const char* path, double* out);
int grape_web_lock(int handle, int kind, uint64_t offset, uint64_t length);
}

namespace grape::base::system {
namespace {

// In the order of `Errno` in bindings/web/src/errors.ts.
constexpr std::array kErrors = {0,     EIO,    ENOENT, EEXIST, ENOTDIR, EISDIR, ENOTEMPTY,
                                EBUSY, EAGAIN, ENOSPC, EMFILE, EXDEV,   EBADF};
// A file without a name. It is only ever mapped, so it needs no place to keep its content.
constexpr Handle kNameless = INT_MAX;

int error_of(int result) {
    return result >= 0 ? 0 : kErrors[static_cast<size_t>(-result)];
}

}  // namespace

int open(Name name, Access access, Handle& out, uint32_t) {
    if (access == Access::temporary) return ENOSYS;
    const int result = access == Access::nameless
                           ? kNameless
                           : grape_web_open(name.directory, name.path, access == Access::create);
    out = result < 0 ? kNoHandle : result;
    return error_of(result);
}

void close(Handle handle) {
    if (handle != kNameless) grape_web_close(handle);
}

int read_attributes(Handle handle, Attributes& out) {
    return read_attributes({handle, nullptr}, out);
}

int read_attributes(Name name, Attributes& out, bool) {
    std::array<double, 3> found = {};
    if (const int error = error_of(grape_web_describe(name.directory, name.path, found.data())))
        return error;
    out = {};
    out.kind = found[0] != 0 ? Attributes::Kind::directory : Attributes::Kind::file;
    out.size_bytes = static_cast<uint64_t>(found[1]);
    out.number = static_cast<uint64_t>(found[2]);
    out.links = 1;
    return 0;
}

int check_right(Name name, Right) {
    Attributes ignored;
    return read_attributes(name, ignored);
}

bool is_missing(int error) {
    return error == ENOENT;
}

int read(Handle handle, uint64_t offset, MutableBytes out, size_t& count) {
    const int result = grape_web_read(handle, static_cast<double>(offset), out.data(), out.size());
    count = result < 0 ? 0 : static_cast<size_t>(result);
    return error_of(result);
}

int write(Handle handle, uint64_t offset, std::span<const Bytes> pieces, size_t& count) {
    count = 0;
    for (const Bytes piece : pieces) {
        const int result = grape_web_write(handle, static_cast<double>(offset + count),
                                           piece.data(), piece.size());
        if (result < 0) return count == 0 ? error_of(result) : 0;
        count += static_cast<size_t>(result);
        if (static_cast<size_t>(result) != piece.size()) break;
    }
    return 0;
}

int truncate(Handle handle, uint64_t size_bytes) {
    return error_of(grape_web_truncate(handle, static_cast<double>(size_bytes)));
}

int reserve(Handle handle, uint64_t size_bytes) {
    return handle == kNameless ? 0 : truncate(handle, size_bytes);
}

int sync(Handle handle) {
    return error_of(grape_web_sync(handle));
}

int sync_directory(Name name) {
    return check_right(name, Right::none);
}

bool set_direct(Handle, bool) {
    return false;
}

void begin_reading(Handle, uint64_t, uint64_t) {}

int control_writing(Handle, Writing step, uint64_t, uint64_t) {
    return step == Writing::check ? ENOSYS : 0;
}

int make_directory(Name name, uint32_t) {
    return error_of(grape_web_make_directory(name.directory, name.path));
}

int list(Name name, std::vector<std::string>& out) {
    const int size = grape_web_list(name.directory, name.path, nullptr, 0);
    if (size < 0) return error_of(size);
    std::string names(static_cast<size_t>(size), '\0');
    grape_web_list(name.directory, name.path, names.data(), names.size());
    for (size_t at = 0; at < names.size(); at += out.back().size() + 1)
        out.emplace_back(&names[at]);
    return 0;
}

int remove_file(Name name) {
    return error_of(grape_web_remove(name.directory, name.path, 0));
}

int remove_directory(Name name) {
    return error_of(grape_web_remove(name.directory, name.path, 1));
}

void remove_tree(Name name) {
    grape_web_remove(name.directory, name.path, 2);
}

int link(Name, Name) {
    return EPERM;
}

int rename(Name from, Name to) {
    return error_of(grape_web_rename(from.directory, from.path, to.directory, to.path, 1));
}

int rename_to_new(Name from, Name to) {
    return error_of(grape_web_rename(from.directory, from.path, to.directory, to.path, 0));
}

void copy_permissions(const std::optional<Attributes>&, Handle) {}

void copy_owner(const Attributes&, Name) {}

bool is_superuser() {
    return false;
}

int read_disk_space(Name directory, DiskSpace& out) {
    std::array<double, 2> found = {};
    const int result = grape_web_space(directory.directory, directory.path, found.data());
    out = {static_cast<uint64_t>(found[0]), static_cast<uint64_t>(found[1])};
    return error_of(result);
}

// No other thread could end a conflicting lock during a wait.
int lock(Handle handle, Lock kind, Range range, bool) {
    return error_of(grape_web_lock(handle, static_cast<int>(kind), range.offset, range.length));
}

int find_lock(Handle, Lock&, uint64_t&) {
    return ENOSYS;
}

int absolute_path(const char* path, std::string& out) {
    out = path;
    if (!is_absolute(out)) out.insert(0, 1, '/');
    return 0;
}

bool is_absolute(std::string_view path) {
    return path.starts_with('/');
}

std::string error_text(int error) {
    if (error == ENOSPC) return "the storage quota of this site is used up";
    if (error == EMFILE) return "no prepared file is left; try again";
    return std::strerror(error);
}

}  // namespace grape::base::system
