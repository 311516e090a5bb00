// Splits text for the tokenizer `multilingual` in version 2 of tokens. Words lose their accents.
// Scripts without spaces become overlapping pairs of characters, which needs no dictionary.
// Thread-safe: a pure function.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace grape::index::text {

enum class Piece : uint8_t {
    word,
    pair,
    character,      // one that is also in a pair
    lone_character  // of a script without spaces
};

// Whether an index has pairs of this character.
bool is_paired(char32_t character);

// With `as_qdrant`, words are in lower case and decomposed, contain symbols, and have a letter, and
// Korean is not split into pairs. Otherwise `text` must be in NFC. `visit` may change the string.
void split_multilingual(std::string_view text, bool as_qdrant,
                        const std::function<void(std::string&, Piece)>& visit);

}  // namespace grape::index::text
