#include "tools/grape/input/input_file.h"

#include <cerrno>
#include <utility>

#include "core/base/system/command/streams.h"
#include "core/base/system/command/user_files.h"

namespace grape::cli::input {

InputFile::InputFile(const std::string& path)
    : path_(path == "-" ? base::system::command::kStandardInputPath : path) {
    using base::system::Attributes;
    Attributes attributes;
    if (const int error = base::system::command::open_input(path_, handle_, attributes))
        throw support::system_failure("cannot open", path_, error);
    if (attributes.kind == Attributes::Kind::directory)
        throw wrong("is a directory, expected a file");
    regular_ = attributes.kind == Attributes::Kind::file;
    size_bytes_ = attributes.size_bytes;
}

InputFile::InputFile(std::string path, base::system::command::OwnedHandle handle,
                     uint64_t size_bytes)
    : path_(std::move(path)), handle_(std::move(handle)), size_bytes_(size_bytes) {}

size_t InputFile::read_from(uint64_t offset, void* out, size_t bytes) const {
    size_t got = 0;
    const int error =
        base::system::read(handle_.get(), offset, {static_cast<uint8_t*>(out), bytes}, got);
    if (error != 0) throw support::system_failure("cannot read", path_, error);
    return got;
}

void InputFile::read_at(uint64_t offset, void* out, size_t bytes) const {
    auto* to = static_cast<char*>(out);
    while (bytes > 0) {
        const size_t got = read_from(offset, to, bytes);
        if (got == 0)
            throw wrong("ends at byte ", offset,
                        ": the file was truncated while it was being read");
        to += got;
        offset += got;
        bytes -= got;
    }
}

size_t InputFile::read_some(char* out, size_t bytes) {
    size_t got = 0;
    if (regular_) {
        got = read_from(position_, out, bytes);
        position_ += got;
    } else if (const int error =
                   base::system::command::read_some(handle_.get(), {out, bytes}, got)) {
        if (error == EINTR) throw support::Failure(support::Exit::interrupted, "interrupted");
        throw support::system_failure("cannot read", path_, error);
    }
    return got;
}

}  // namespace grape::cli::input
