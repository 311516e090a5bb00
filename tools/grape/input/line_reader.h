// Reads a text file or pipe line by line, or in other parts. It is decompressed, and UTF-16 is
// converted. Not thread-safe.
#pragma once

#include "tools/grape/input/encoding.h"
#include "tools/grape/input/object_reader.h"
#include "tools/grape/input/text_file.h"

namespace grape::cli::input {

class LineReader final : public ObjectReader {
  public:
    // More than the largest possible point, which has 4 MiB of payload and 64 vectors of 65536
    // numbers.
    static constexpr size_t kLineBytesMax = 128u << 20;

    // `program` writes the text, unless it is empty.
    explicit LineReader(const std::string& path, size_t line_bytes_max = kLineBytesMax,
                        const std::vector<std::string>& program = {})
        : text_(path, program), line_bytes_max_(line_bytes_max) {}

    // Reads the next line, without its line end.
    bool next(std::string_view& line) override;
    uint64_t line_number() const override { return line_number_; }
    uint64_t bytes_read() const override { return text_.bytes_read(); }
    const InputFile& file() const override { return text_.file(); }
    std::optional<uint64_t> count() const override { return std::nullopt; }
    std::string description() const override { return "lines"; }
    Encoding encoding() const { return decoder_.encoding(); }

    // These two return a byte of the unread text, or -1 after its end.
    int peek(size_t position) {
        while (begin_ + position >= buffer_.size()) {
            if (!fill()) return -1;
        }
        return static_cast<unsigned char>(buffer_[begin_ + position]);
    }
    int skip_spaces();
    // Reads bytes that peek() has seen. They are valid until the next call.
    std::string_view take(size_t size);
    // Reads bytes that are not text. Returns false if there are fewer.
    bool read(char* out, size_t size);

  private:
    bool fill();

    TextFile text_;
    Decoder decoder_;
    const size_t line_bytes_max_;
    std::string buffer_;
    size_t begin_ = 0;  // start of the unread part of buffer_
    uint64_t line_number_ = 0, next_line_ = 1;
    bool started_ = false, ended_ = false;
};

}  // namespace grape::cli::input
