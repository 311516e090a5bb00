#include "tools/grape/input/input_file.h"

#include <cerrno>
#include <utility>

#include "core/base/system/command/interrupts.h"
#include "core/base/system/command/streams.h"
#include "core/base/system/command/user_files.h"

namespace grape::cli::input {

InputFile::InputFile(const std::string& path, const std::vector<std::string>& program)
    : path_(path == "-" ? base::system::command::kStandardInputPath : path) {
    using base::system::Attributes;
    Attributes attributes;
    if (const int error = base::system::command::open_input(path_, handle_, attributes))
        throw support::system_failure("cannot open", path_, error);
    can_reopen_ = attributes.kind == Attributes::Kind::file;
    if (!program.empty()) {
        regular_ = false;
        const bool is_directory = attributes.kind == Attributes::Kind::directory;
        const auto input =
            is_directory ? handle_of(base::system::command::Stream::input) : handle_.get();
        if (const int error = start_program(program, input, program_))
            throw wrong(support::system_failure("cannot run", program[0], error).message());
        return;
    }
    if (attributes.kind == Attributes::Kind::directory)
        throw wrong("is a directory, expected a file");
    regular_ = attributes.kind == Attributes::Kind::file;
    size_bytes_ = attributes.size_bytes;
}

InputFile::InputFile(std::string path, base::system::command::OwnedHandle handle,
                     uint64_t size_bytes)
    : path_(std::move(path)), handle_(std::move(handle)), size_bytes_(size_bytes) {}

InputFile::~InputFile() {
    if (program_.process == 0) return;
    ask_to_end(program_);  // it would only notice the closed pipe at its next write
    finish_program(program_);
}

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
        return got;
    }
    const auto pipe = program_.process != 0 ? program_.output.get() : handle_.get();
    if (pipe == base::system::kNoHandle) return 0;
    const int error = base::system::command::read_some(pipe, {out, bytes}, got);
    if (error != 0 && error != EINTR) throw support::system_failure("cannot read", path_, error);
    bool has_failed = false;
    if (error == 0 && got == 0 && program_.process != 0) {
        handle_.reset();
        has_failed = !finish_program(program_);
    }
    if (error == EINTR || (has_failed && base::system::command::interrupted()))
        throw support::Failure(support::Exit::interrupted, "interrupted");
    if (has_failed) throw wrong("cannot be read to its end");
    return got;
}

}  // namespace grape::cli::input
