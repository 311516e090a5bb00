// The rules for characters in version 2 of tokens. They give the results of Qdrant, and are part of
// the stored format. Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

namespace grape::index::text {

// Each range has its first and its last character.
bool is_within(char32_t character, std::initializer_list<std::pair<char32_t, char32_t>> ranges);

// True for numbers, and for characters with Unicode's property Alphabetic.
bool is_alphanumeric(char32_t character);
bool is_alphabetic(char32_t character);
bool is_upper_case(char32_t character);
bool is_punctuation_or_space(char32_t character);

enum class Normal : uint8_t { nfc, nfkc, nfkd };
// Returns `text` if it is sure to have this form, and else the converted text in `memory`.
std::string_view normalize(std::string_view text, Normal form, std::string& memory);

// Replaces Latin letters, numbers and punctuation by ASCII. Other scripts keep their marks.
void fold_to_ascii(std::string& word);
// A sigma at the end becomes a final sigma. With `keeps_dot`, the Turkish capital I with a dot
// becomes an i with a combining dot, and otherwise a plain i.
void to_lower_case(std::string& word, bool keeps_dot);

}  // namespace grape::index::text
