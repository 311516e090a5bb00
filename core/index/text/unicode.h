// Character properties and conversions for tokenizers, based on utf8proc. Thread-safe: pure
// functions.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace grape::index::text {

// Removes the first character from a non-empty text and returns it. A byte that is not valid UTF-8
// is removed alone and returned as U+FFFD.
char32_t take_character(std::string_view& text);
void append_character(std::string& out, char32_t character);

// True for letters, numbers, and combining marks that write a vowel.
bool is_word_character(char32_t character);
bool is_white_space(char32_t character);
// True for scripts written without spaces between words, such as Thai and Chinese. Finding their
// words would take a dictionary, so each character becomes a token.
bool is_unspaced(char32_t character);
// True for combining marks, which belong to the character before them.
bool is_mark(char32_t character);

char32_t lower(char32_t character);
// The characters that all cases of a character have in common, such as ss for a sharp s. The four
// Turkish forms of i are one letter.
class CaseFolded {
  public:
    explicit CaseFolded(char32_t character);
    const char32_t* begin() const { return characters_.data(); }
    const char32_t* end() const { return characters_.data() + size_; }

  private:
    std::array<char32_t, 4> characters_ = {};
    size_t size_ = 1;
};
// Appends the ASCII form of a character (e for an accented e, ss for a German sharp s), or the
// character itself if it has none. Combining marks are dropped.
void append_folded(std::string& out, char32_t character);

size_t count_characters(std::string_view text);
// Returns at most the first `count` characters.
std::string_view first_characters(std::string_view text, size_t count);

}  // namespace grape::index::text
