// TextFile reads text from a file or pipe and decompresses gzip, which it recognises by the first
// bytes. Other programs decompress zstd, xz and bzip2. Not thread-safe.
#pragma once

#include <zlib.h>

#include <memory>
#include <string_view>
#include <vector>

#include "tools/grape/input/input_file.h"

namespace grape::cli::input {

// How many bytes of a text to read at once.
inline constexpr size_t kReadBytes = 1u << 18;
// Some texts in UTF-8 start with it.
inline constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

class TextFile {
  public:
    // `program` writes the text, unless it is empty.
    explicit TextFile(const std::string& path, const std::vector<std::string>& program = {});
    TextFile(const TextFile&) = delete;
    TextFile& operator=(const TextFile&) = delete;
    ~TextFile();

    // Reads up to `bytes` bytes of text and returns how many it read, 0 at the end.
    size_t read_some(char* out, size_t bytes);
    // Bytes read from the file, before decompression.
    uint64_t bytes_read() const { return bytes_read_; }
    const InputFile& file() const { return file_; }
    // Whether the file is compressed. Reads its first bytes.
    bool is_gzip();
    // Throws a Failure if the file is compressed and damaged. Its checksum is at its end, so this
    // reads all of it, and keeps the text of a pipe in a temporary file. Call it before reading.
    void check_compression();

  private:
    enum class State { unknown, plain, gzip };

    bool fill();
    void open();
    size_t decompress(char* out, size_t bytes);

    InputFile file_;
    const bool has_unpacker_;
    std::unique_ptr<InputFile> unpacked_;  // of check_compression()
    uint64_t bytes_read_ = 0;
    State state_ = State::unknown;
    std::vector<char> input_;
    bool in_member_ = false;  // inside one of the members of a gzip file
    z_stream stream_ = {};    // next_in, avail_in: unused part of input_, for plain text too
};

// Opens a file whose content can be read in any order. If `path` is a gzip file or a pipe, that is
// an unnamed temporary file with the decompressed content.
InputFile open_unpacked(const std::string& path);

}  // namespace grape::cli::input
