#include "core/index/text/question_words.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/index/text/languages.h"
#include "core/index/text/letters.h"
#include "core/index/text/stopword_lists.h"
#include "core/index/text/unicode.h"

namespace grape::index::text {
namespace {

// Calls `visit` with each run of characters for which `belongs` returns true.
void for_each_run(std::string_view text, bool (*belongs)(char32_t),
                  const std::function<void(std::string_view)>& visit) {
    size_t begin = 0;
    for (std::string_view rest = text; !rest.empty();) {
        const size_t here = text.size() - rest.size();
        if (belongs(take_character(rest))) continue;
        if (here != begin) visit(text.substr(begin, here - begin));
        begin = text.size() - rest.size();
    }
    if (begin != text.size()) visit(text.substr(begin));
}

bool looks_like_name(std::string_view word, bool begins_sentence) {
    size_t letters = 0;
    bool has_capital = false;
    while (!word.empty()) {
        const char32_t character = take_character(word);
        if (!is_alphanumeric(character)) continue;
        if (!is_alphabetic(character)) return true;
        has_capital |= is_upper_case(character) && (letters != 0 || !begins_sentence);
        ++letters;
    }
    return has_capital && letters > 1;
}

// Words end only at spaces, so that all parts of a code such as ax-4471 count.
std::string names_in(std::string_view question) {
    std::string out;
    std::string_view first = question;
    bool begins_sentence = !first.empty() && !is_unspaced(take_character(first));
    for_each_run(
        question, [](char32_t each) { return !is_white_space(each) && !is_unspaced(each); },
        [&](std::string_view word) {
            if (looks_like_name(word, begins_sentence)) out.append(word).append(" ");
            begins_sentence = word.ends_with('.') || word.ends_with('?') || word.ends_with('!');
        });
    return out;
}

// Looks up both the words and the terms: terms can be stems or lack accents, but only they split
// scripts without spaces.
std::string common_words_in(std::string_view question, std::span<const std::string> terms) {
    std::vector<std::string> words(terms.begin(), terms.end());
    for_each_run(
        question, [](char32_t each) { return is_alphanumeric(each) || is_mark(each); },
        [&words](std::string_view word) { to_lower_case(words.emplace_back(word), false); });
    std::ranges::sort(words);
    std::string best;
    size_t most = 0;
    for (const StopwordList& list : kStopwordLists) {
        if (list.language == "hinglish") continue;  // it has the English words, and many names
        std::string found;
        size_t count = 0;
        for_each_stopword(list.language, [&](std::string_view word) {
            if (!std::binary_search(words.begin(), words.end(), word)) return;
            found.append(word).append(" ");
            ++count;
        });
        // One short word of Latin letters, such as "Ben" or "door", is in some list by chance.
        const bool is_chance = count == 1 && count_characters(found) == found.size();
        if (count < most || (list.language != "english" && (count == most || is_chance))) continue;
        most = count;
        best = std::move(found);
    }
    return best;
}

}  // namespace

std::vector<WordRole> roles_in_question(std::string_view question, const Tokenizer& tokenizer,
                                        std::span<const std::string> terms) {
    GRAPE_DCHECK(std::ranges::is_sorted(terms));
    std::string composed;
    question = normalize(question, Normal::nfc, composed);
    std::vector<WordRole> out(terms.size(), WordRole::plain);
    const auto assign = [&](std::string_view words, WordRole role) {
        for (const std::string& token : tokenizer.query(words)) {
            const auto found = std::ranges::lower_bound(terms, token);
            if (found != terms.end() && *found == token)
                out[static_cast<size_t>(found - terms.begin())] = role;
        }
    };
    assign(names_in(question), WordRole::name);
    // Stop words override names, because a question in title case capitalises them too.
    assign(common_words_in(question, terms), WordRole::common);
    return out;
}

}  // namespace grape::index::text
