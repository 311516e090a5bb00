#include "core/index/text/qdrant_stems.h"

#include <algorithm>

#include "core/index/text/unicode.h"

namespace grape::index::text {
namespace {

using Letters = std::u32string_view;

// Replaces each letter of `from` by the one at the same position in `to`.
void exchange(std::string& word, Letters from, Letters to) {
    std::string out;
    for (std::string_view rest = word; !rest.empty();) {
        const char32_t character = take_character(rest);
        const size_t found = from.find(character);
        append_character(out, found == Letters::npos ? character : to[found]);
    }
    word.swap(out);
}

// Stems with letters of `spare` in place of the characters for which `is_special` is true. Those at
// the end of the word come first, because the rules concern endings.
void stem_with(const Stemmer& stemmer, std::string& word, Letters spare,
               bool (*is_special)(char32_t)) {
    std::u32string all, special, stand_ins;
    for (std::string_view rest = word; !rest.empty();) all += take_character(rest);
    for (const char32_t each : spare) {
        const auto is_next = [&](char32_t c) { return is_special(c) && !special.contains(c); };
        const auto next = std::find_if(all.rbegin(), all.rend(), is_next);
        if (next == all.rend() || all.contains(each)) continue;
        special += *next;
        stand_ins += each;
    }
    if (special.empty()) return stemmer.stem(word);
    exchange(word, special, stand_ins);
    stemmer.stem(word);
    exchange(word, stand_ins, special);
}

bool is_foreign(char32_t character, Letters own) {
    return (character < 'a' || character > 'z') && !own.contains(character);
}

}  // namespace

void stem_as_qdrant(const Stemmer& stemmer, std::string_view language, std::string& word) {
    if (language == "russian") {
        stem_with(stemmer, word, U"ѐ", [](char32_t c) { return c == U'ё'; });
    } else if (language == "danish") {
        stem_with(stemmer, word, U"qwx", [](char32_t c) { return is_foreign(c, U"æåø"); });
    } else if (language == "finnish") {
        stem_with(stemmer, word, U"qwx", [](char32_t c) { return is_foreign(c, U"äö"); });
    } else if (language == "french") {
        exchange(word, U"HĦ", U"ĦH");  // the current algorithm uses H as a mark
        stem_with(stemmer, word, U"ùô", [](char32_t c) { return c == U'ë' || c == U'ï'; });
        exchange(word, U"HĦ", U"ĦH");
        if (word.ends_with("guë") && word != "aiguë") word.resize(word.size() - 2);
    } else if (language == "arabic") {
        std::string plain;
        for (std::string_view rest = word; !rest.empty();) {
            const char32_t character = take_character(rest);
            if (!Letters(U"!\"%*,./:;?\\\u060C\u061B\u061F\u066A\u066B\u066C").contains(character))
                append_character(plain, character);
        }
        stemmer.stem(word = plain);
    } else {
        stemmer.stem(word);
    }
}

}  // namespace grape::index::text
