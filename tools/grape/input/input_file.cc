#include "tools/grape/input/input_file.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tools/grape/support/interrupts.h"

namespace grape::cli::input {

namespace {

int open_file(const std::string& path) {
    const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) throw support::system_failure("cannot open", path, errno);
    return descriptor;
}

std::string shown_path(const std::string& path) {
    return path == "-" ? "/dev/stdin" : path;
}

}  // namespace

InputFile::InputFile(const std::string& path)
    : InputFile(shown_path(path), open_file(shown_path(path))) {}

InputFile::InputFile(std::string path, int descriptor)
    : path_(std::move(path)), descriptor_(descriptor) {
    struct stat attributes = {};
    if (::fstat(descriptor_, &attributes) != 0) {
        const int error = errno;
        ::close(descriptor_);
        throw support::system_failure("cannot open", path_, error);
    }
    if (S_ISDIR(attributes.st_mode)) {
        ::close(descriptor_);
        throw support::Failure(support::Exit::invalid, path_ + ": is a directory, expected a file");
    }
    regular_ = S_ISREG(attributes.st_mode);
    size_bytes_ = static_cast<uint64_t>(attributes.st_size);
}

InputFile::~InputFile() {
    ::close(descriptor_);
}

void InputFile::read_at(uint64_t offset, void* out, size_t bytes) const {
    auto* to = static_cast<char*>(out);
    while (bytes > 0) {
        const ssize_t got = ::pread(descriptor_, to, bytes, static_cast<off_t>(offset));
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) throw support::system_failure("cannot read", path_, errno);
        if (got == 0)
            throw wrong("ends at byte ", offset,
                        ": the file was truncated while it was being read");
        to += got;
        offset += static_cast<uint64_t>(got);
        bytes -= static_cast<size_t>(got);
    }
}

size_t InputFile::read_some(char* out, size_t bytes) {
    while (true) {
        if (!regular_ && !support::wait_readable(descriptor_)) {
            throw support::Failure(support::Exit::interrupted, "interrupted");
        }
        const ssize_t got = ::read(descriptor_, out, bytes);
        if (got >= 0) return static_cast<size_t>(got);
        if (errno != EINTR) throw support::system_failure("cannot read", path_, errno);
    }
}

void InputFile::rewind() {
    if (::lseek(descriptor_, 0, SEEK_SET) != 0) {
        throw support::system_failure("cannot read", path_, errno);
    }
}

}  // namespace grape::cli::input
