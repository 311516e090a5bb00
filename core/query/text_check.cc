// Compares strings by the tokens of the field's text index. Without one, and for phrases that it
// does not support, the tokens are the words in lower case. Prefixes and substrings are bytes.
#include "core/query/text_check.h"

#include <algorithm>

#include "core/index/field/field_key.h"
#include "core/index/text/patterns.h"
#include "core/index/text/typos.h"
#include "core/index/text/unicode.h"

namespace grape::query {
namespace {

using Kind = MatchText::Kind;
using SharedTokenizer = std::shared_ptr<const index::text::Tokenizer>;

SharedTokenizer word_tokenizer() {
    index::text::TextOptions plain;
    plain.version = index::text::kTokenVersion;
    return *index::text::Tokenizer::make(plain);
}

// Matches values that contain at least one of the words between the white space of `text`.
TextCheck any_substring(std::string_view text) {
    std::vector<index::text::Substring> words;
    std::string word;
    while (!text.empty()) {
        const char32_t character = index::text::take_character(text);
        if (!index::text::is_white_space(character)) {
            index::text::append_character(word, character);
            if (!text.empty()) continue;
        }
        if (!word.empty()) words.emplace_back(std::move(word));
        word.clear();
    }
    return [words = std::move(words)](std::string_view value) {
        return std::any_of(words.begin(), words.end(), [value](const index::text::Substring& each) {
            return each.is_in(value);
        });
    };
}

// Matches values that contain all tokens of the query, or at least one if `all` is false.
TextCheck has_tokens(const SharedTokenizer& tokenizer, std::string_view text, bool all) {
    std::vector<std::string> wanted = tokenizer->query(text);
    std::sort(wanted.begin(), wanted.end());
    wanted.erase(std::unique(wanted.begin(), wanted.end()), wanted.end());
    return [tokenizer, wanted = std::move(wanted), all](std::string_view value) {
        if (wanted.empty()) return false;
        std::vector<bool> seen(wanted.size());
        size_t found = 0;
        tokenizer->document(value, [&](std::string_view token) {
            const auto at = std::lower_bound(wanted.begin(), wanted.end(), token);
            if (at == wanted.end() || *at != token) return;
            const auto place = static_cast<size_t>(at - wanted.begin());
            found += !seen[place];
            seen[place] = true;
        });
        return found >= (all ? wanted.size() : 1);
    };
}

// As has_tokens(), apart from typing errors.
TextCheck has_similar_tokens(const SharedTokenizer& tokenizer, std::string_view text, bool all) {
    const std::vector<std::string> wanted = tokenizer->query(text);
    return [tokenizer, typos = index::text::Typos(wanted), count = wanted.size(),
            all](std::string_view value) {
        std::vector<bool> seen(count);
        tokenizer->document(value, [&](std::string_view token) {
            typos.for_each_match(token, [&seen](size_t word, unsigned) { seen[word] = true; });
        });
        const auto found = static_cast<size_t>(std::count(seen.begin(), seen.end(), true));
        return found != 0 && (!all || found == count);
    };
}

// Returns the same string for all cases of a text, and for all spellings of a UUID.
std::string comparable(std::string_view text) {
    const std::optional<std::string> uuid = index::field::uuid_key(text);
    return uuid ? '\xff' + *uuid : index::text::without_case(text);
}

// Matches values that contain the tokens of the query next to each other and in the same order.
// Uses the Knuth-Morris-Pratt algorithm to read each value only once.
class Phrase {
  public:
    Phrase(SharedTokenizer tokenizer, std::string_view text) : tokenizer_(std::move(tokenizer)) {
        tokenizer_->all_tokens(text, false,
                               [&](std::string_view token) { wanted_.emplace_back(token); });
        fallback_.resize(wanted_.size());
        for (size_t i = 1; i < wanted_.size(); ++i) {
            fallback_[i] = advance(fallback_[i - 1], wanted_[i]);
        }
    }
    bool operator()(std::string_view value) const {
        if (wanted_.empty()) return false;
        size_t matched = 0;
        tokenizer_->all_tokens(value, true, [&](std::string_view token) {
            if (matched < wanted_.size()) matched = advance(matched, token);
        });
        return matched == wanted_.size();
    }

  private:
    // Returns how many tokens from the start of the phrase match the tokens of the value that end
    // with `token`. `matched` is the result for the previous token.
    size_t advance(size_t matched, std::string_view token) const {
        if (matched + 1 == wanted_.size() && tokenizer_->has_prefixes() &&
            token.starts_with(wanted_.back()))
            return wanted_.size();
        while (matched > 0 && wanted_[matched] != token) matched = fallback_[matched - 1];
        return matched + (wanted_[matched] == token);
    }

    SharedTokenizer tokenizer_;
    std::vector<std::string> wanted_;
    std::vector<size_t> fallback_;
};

}  // namespace

TextCheck compile_text(const MatchText& match, const std::optional<TextField>& field) {
    if (match.kind == Kind::prefix) {
        return [text = match.text](std::string_view value) { return value.starts_with(text); };
    }
    const bool indexed =
        field.has_value() && (match.kind != Kind::phrase || field->phrase_matching);
    if (match.kind == Kind::substring || !(indexed || match.typos || match.compares_words)) {
        if (match.kind == Kind::text_any) return any_substring(match.text);
        return [part = index::text::Substring(match.text)](std::string_view value) {
            return part.is_in(value);
        };
    }
    const SharedTokenizer tokenizer = indexed ? field->tokenizer : word_tokenizer();
    if (match.typos) return has_similar_tokens(tokenizer, match.text, match.kind == Kind::text);
    const bool is_one_prefix = tokenizer->has_prefixes() && tokenizer->count_words(match.text) == 1;
    if (match.kind == Kind::phrase && !is_one_prefix) return Phrase(tokenizer, match.text);
    return has_tokens(tokenizer, match.text, match.kind == Kind::text);
}

TextCheck compile_text(const MatchPattern& match) {
    using index::text::without_case;
    if (match.kind == MatchPattern::Kind::any) {
        std::vector<std::string> sorted;
        sorted.reserve(match.texts.size());
        for (const std::string& each : match.texts) sorted.push_back(comparable(each));
        std::ranges::sort(sorted);
        return [sorted = std::move(sorted)](std::string_view value) {
            return std::ranges::binary_search(sorted, comparable(value));
        };
    }
    // Only a damaged message of another node has no text, or an invalid pattern.
    const std::string_view text = match.texts.empty() ? std::string_view() : match.texts[0];
    if (match.kind == MatchPattern::Kind::prefix) {
        return [prefix = without_case(text)](std::string_view value) {
            return without_case(value).starts_with(prefix);
        };
    }
    if (match.kind == MatchPattern::Kind::substring) {
        return [part = index::text::Substring(without_case(text))](std::string_view value) {
            return part.is_in(without_case(value));
        };
    }
    return [pattern = index::text::Wildcard::make(text, match.ignores_case)](
               std::string_view value) { return pattern.ok() && pattern->matches(value); };
}

}  // namespace grape::query
