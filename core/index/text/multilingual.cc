#include "core/index/text/multilingual.h"

#include "core/index/text/letters.h"
#include "core/index/text/unicode.h"

namespace grape::index::text {
namespace {

// `none`: digits, symbols and marks, which belong to the script before them.
enum class Script : uint8_t { none, latin, greek, cyrillic, hebrew, arabic, paired, other };

Script script_of(char32_t character, bool as_qdrant) {
    if (character < 0x80) return is_alphabetic(character) ? Script::latin : Script::none;
    if (is_within(character, {{0x0080, 0x02AF},
                              {0x1D00, 0x1DBF},
                              {0x1E00, 0x1EFF},
                              {0x2100, 0x214F},
                              {0x2C60, 0x2C7F},
                              {0xA720, 0xA7FF},
                              {0xFB00, 0xFB06},
                              {0xFF21, 0xFF5A}}))
        return Script::latin;
    if (is_within(character, {{0x0370, 0x03FF}, {0x1F00, 0x1FFF}})) return Script::greek;
    if (is_within(character, {{0x0400, 0x052F}})) return Script::cyrillic;
    if (is_within(character, {{0x0590, 0x05FF}, {0xFB1D, 0xFB4F}})) return Script::hebrew;
    if (is_within(character, {{0x0600, 0x06FF},
                              {0x0750, 0x077F},
                              {0x08A0, 0x08FF},
                              {0xFB50, 0xFDFF},
                              {0xFE70, 0xFEFC}}))
        return Script::arabic;
    const bool is_katakana =
        is_within(character, {{0x30A1, 0x30FF}, {0x31F0, 0x31FF}, {0xFF66, 0xFF9F}});
    const bool is_korean =
        is_within(character, {{0x1100, 0x11FF}, {0x3131, 0x318E}, {0xAC00, 0xD7FF}});
    if (is_unspaced(character) || is_katakana || (is_korean && !as_qdrant)) return Script::paired;
    // Armenian and modifier letters go with any script.
    return character > 0x05FF && is_alphabetic(character) && !is_mark(character) ? Script::other
                                                                                 : Script::none;
}

bool ends_word(char32_t character, bool as_qdrant) {
    if (!as_qdrant) return !is_word_character(character) && !is_mark(character);
    return is_punctuation_or_space(character) != is_within(character, {{0x0000, 0x0000},
                                                                       {'\t', '\n'},
                                                                       {'\r', '\r'},
                                                                       {'+', '+'},
                                                                       {'`', '`'},
                                                                       {0x00A0, 0x00A0},
                                                                       {0x00B1, 0x00B1},
                                                                       {0x00D7, 0x00D7},
                                                                       {0x00F7, 0x00F7},
                                                                       {0x2000, 0x2001},
                                                                       {0x200C, 0x200C},
                                                                       {0x2011, 0x2011},
                                                                       {0x2028, 0x2028},
                                                                       {0x202F, 0x202F},
                                                                       {0x205F, 0x205F},
                                                                       {0x2212, 0x22FF}});
}

// Appends the usual spelling of a character that a script writes in several ways.
void append_usual(std::string& out, char32_t character, Script script) {
    const char32_t small = lower(character);
    if (script == Script::latin && (small == U'\u00E6' || small == U'\u0153')) {
        out += small == U'\u00E6' ? 'a' : 'o';
        character = 'e';
    }
    constexpr char32_t kTatweel = 0x0640;
    if (character == kTatweel) return;
    if (character == 0x0671) character = 0x0627;  // alef wasla: alef
    if (character == 0x0649) character = 0x064A;  // alef maksura: yeh
    if (character == 0x0629) character = 0x0647;  // teh marbuta: heh
    append_character(out, character);
}

class Splitter {
  public:
    Splitter(bool as_qdrant, const std::function<void(std::string&, Piece)>& visit)
        : as_qdrant_(as_qdrant), visit_(visit) {}

    void run(std::string_view text) {
        size_t begin = 0;
        for (std::string_view rest = text; !rest.empty();) {
            const size_t here = text.size() - rest.size();
            const char32_t character = take_character(rest);
            const bool ends = ends_word(character, as_qdrant_);
            Script next = script_of(character, as_qdrant_);
            if (next == Script::none && (script_ != Script::paired || is_mark(character)))
                next = script_;
            const bool changes =
                next != script_ && (script_ != Script::none || next == Script::paired);
            if (ends || changes) {
                take(text.substr(begin, here - begin));
                begin = ends ? text.size() - rest.size() : here;
            }
            // In Qdrant, the digits that begin a word have the script of the word before.
            script_ = ends && !as_qdrant_ ? Script::none : next;
        }
        take(text.substr(begin));
    }

  private:
    void take(std::string_view run) {
        if (run.empty()) return;
        if (script_ == Script::paired) return take_pairs(normalize(run, Normal::nfkc, memory_));
        // The article is a word.
        if (script_ == Script::arabic && run.size() > 4 && run.substr(2, 2) == "\u0644") {
            std::string_view first = run;
            if (is_within(
                    take_character(first),
                    {{0x0622, 0x0623}, {0x0625, 0x0625}, {0x0627, 0x0627}, {0x0671, 0x0671}})) {
                if (as_qdrant_) take_word(run.substr(0, 4));
                run.remove_prefix(4);
            }
        }
        take_word(run);
    }

    void take_word(std::string_view word) {
        // In other scripts, a mark makes another letter.
        const bool drops_marks = script_ != Script::cyrillic && script_ != Script::other;
        bool has_letter = false;
        piece_.clear();
        for (std::string_view rest = normalize(word, Normal::nfkd, memory_); !rest.empty();) {
            char32_t character = take_character(rest);
            const bool is_control = character < 0x20 || (character >= 0x7F && character < 0xA0);
            if ((drops_marks && is_mark(character)) || (is_control && !is_white_space(character)))
                continue;
            if (as_qdrant_) character = lower(character);
            if (script_ == Script::greek && character == 0x03C2 && rest.empty())
                character = 0x03C3;  // sigma
            has_letter = has_letter || is_alphabetic(character);
            append_usual(piece_, character, script_);
        }
        if (!as_qdrant_) piece_ = std::string(normalize(piece_, Normal::nfc, memory_));
        if (has_letter || !as_qdrant_) visit_(piece_, Piece::word);
    }

    // A character includes its marks.
    void take_pairs(std::string_view run) {
        size_t previous = 0;
        for (size_t begin = 0, end = 0; begin < run.size(); previous = begin, begin = end) {
            std::string_view rest = run.substr(begin);
            take_character(rest);
            do {
                end = run.size() - rest.size();
            } while (!rest.empty() && is_mark(take_character(rest)));
            if (begin != 0) visit_(piece_.assign(run, previous, end - previous), Piece::pair);
            visit_(piece_.assign(run, begin, end - begin),
                   end - begin == run.size() ? Piece::lone_character : Piece::character);
        }
    }

    const bool as_qdrant_;
    const std::function<void(std::string&, Piece)>& visit_;
    Script script_ = Script::none;  // of the current word
    std::string piece_, memory_;
};

}  // namespace

bool is_paired(char32_t character) {
    return script_of(character, false) == Script::paired;
}

void split_multilingual(std::string_view text, bool as_qdrant,
                        const std::function<void(std::string&, Piece)>& visit) {
    Splitter(as_qdrant, visit).run(text);
}

}  // namespace grape::index::text
