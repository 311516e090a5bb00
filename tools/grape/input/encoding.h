// Recognises the encoding of a text, and converts it to UTF-8. Not thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "tools/grape/input/input_file.h"

namespace grape::cli::input {

enum class Encoding : uint8_t { utf8, utf16_little, utf16_big, windows1252 };

const char* name_of(Encoding encoding);
// Tells UTF-16 from UTF-8 by the first two bytes.
Encoding encoding_of_start(std::string_view start);
// Reads a regular file. Text that is not UTF-8 counts as Windows-1252 if that is plausible.
Encoding encoding_of_file(const InputFile& file);

// What is invalid in the input becomes invalid UTF-8, which the reader of the text refuses.
class Decoder {
  public:
    explicit Decoder(Encoding encoding = Encoding::utf8) : encoding_(encoding) {}

    Encoding encoding() const { return encoding_; }
    // Converts the bytes from `first` on in place. No bytes mean the end of the input.
    void convert(std::string& text, size_t first);

  private:
    Encoding encoding_;
    std::string rest_;  // of a character
};

}  // namespace grape::cli::input
