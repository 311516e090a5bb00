#include "storage/scratch.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "core/base/file.h"
#include "core/base/random.h"

namespace grape::storage {
namespace {

using base::Result;
using base::Status;

Status failed(const base::Path& directory, const char* what, int error) {
    return Status::make_io("scratch file in '", directory, "': ", what, ": ", std::strerror(error));
}

// Opens a file without a name. If the file system does not support O_TMPFILE, creates a named file
// and unlinks it at once.
int open_nameless(const base::Path& directory) {
#ifdef O_TMPFILE
    const int file = base::open_descriptor(directory, O_TMPFILE | O_RDWR, 0600);
    if (file >= 0) return file;
#endif
    const Result<uint64_t> number = base::random_id();
    if (!number.ok()) return -1;
    const base::Path name = directory / base::cat("scratch-", *number);
    const int named = base::open_descriptor(name, O_CREAT | O_EXCL | O_RDWR, 0600);
    if (named >= 0) ::unlinkat(name.descriptor(), name.relative(), 0);
    return named;
}

}  // namespace

Result<std::unique_ptr<ScratchMemory>> ScratchMemory::create(const base::Path& directory,
                                                             size_t size_bytes) {
    const int file = open_nameless(directory);
    if (file < 0) return failed(directory, "open", errno);
    int refused = EINTR;
    while (refused == EINTR) {
        refused = ::posix_fallocate(file, 0, static_cast<off_t>(size_bytes));
    }
    void* data = MAP_FAILED;
    if (refused == 0) {
        data = ::mmap(nullptr, size_bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    }
    const int error = refused != 0 ? refused : errno;
    ::close(file);  // the mapping keeps the file alive
    if (data == MAP_FAILED) return failed(directory, refused != 0 ? "reserve" : "map", error);
    return std::unique_ptr<ScratchMemory>(
        new ScratchMemory(static_cast<uint8_t*>(data), size_bytes));
}

Result<std::unique_ptr<ScratchMemory>> ScratchMemory::create_without_file(size_t size_bytes) {
    void* const data =
        ::mmap(nullptr, size_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (data == MAP_FAILED) return Status::make_nomem("cannot allocate ", size_bytes, " bytes");
    return std::unique_ptr<ScratchMemory>(
        new ScratchMemory(static_cast<uint8_t*>(data), size_bytes));
}

ScratchMemory::~ScratchMemory() {
    ::munmap(data_, size_);
}

}  // namespace grape::storage
