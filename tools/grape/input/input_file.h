// A file or pipe that is open for reading. Not thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/system/command/programs.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {

// The path "-" means stdin.
class InputFile {
  public:
    // With `program`, this is a pipe from its output, and `path` is only the name in messages.
    explicit InputFile(const std::string& path, const std::vector<std::string>& program = {});
    ~InputFile();
    // Takes over an open regular file. `path` is its name in error messages.
    InputFile(std::string path, base::system::command::OwnedHandle handle, uint64_t size_bytes);
    InputFile(const InputFile&) = delete;
    InputFile& operator=(const InputFile&) = delete;

    const std::string& path() const { return path_; }
    uint64_t size_bytes() const { return size_bytes_; }
    bool is_regular() const { return regular_; }
    // Whether `path` is a regular file, even if a program reads it.
    bool can_reopen() const { return can_reopen_; }
    // Reads exactly `bytes` bytes. Throws a Failure if the file ends before.
    void read_at(uint64_t offset, void* out, size_t bytes) const;
    // Reads up to `bytes` bytes from the current position and returns how many it read, 0 at the
    // end.
    size_t read_some(char* out, size_t bytes);
    // Continues to read at the beginning. Only for regular files.
    void rewind() { position_ = 0; }
    support::Failure wrong(const auto&... what) const {
        return support::Failure(support::Exit::invalid, support::cat(path_, ": ", what...));
    }

  private:
    size_t read_from(uint64_t offset, void* out, size_t bytes) const;

    std::string path_;
    base::system::command::OwnedHandle handle_;
    base::system::command::StartedProgram program_;
    uint64_t size_bytes_ = 0;
    uint64_t position_ = 0;  // only in a regular file
    bool regular_ = true, can_reopen_ = false;
};

}  // namespace grape::cli::input
