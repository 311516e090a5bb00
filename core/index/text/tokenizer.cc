// Text becomes tokens in these steps: split into words, convert to lower case and fold to ASCII,
// remove stop words, stem, check the length.
#include "core/index/text/tokenizer.h"

#include <algorithm>
#include <limits>
#include <unordered_set>

#include "core/base/limits.h"
#include "core/base/split.h"
#include "core/index/text/languages.h"
#include "core/index/text/letters.h"
#include "core/index/text/multilingual.h"
#include "core/index/text/qdrant_stems.h"
#include "core/index/text/stemmer.h"
#include "core/index/text/stopwords.h"
#include "core/index/text/unicode.h"

namespace grape::index::text {

using base::Result;
using base::Status;

namespace {

using Kind = TextOptions::Kind;
using Visit = std::function<void(std::string_view)>;

// Maximum length of a prefix in characters. Without it, the total size of a word's prefixes would
// grow with the square of its length. Longer words in queries are cut to this length.
constexpr size_t kPrefixCharactersMax = 255;

// Calls `visit` for each part of the text between characters for which `divides` returns true.
template <typename Divides, typename Word>
void split(std::string_view text, Divides&& divides, Word&& visit) {
    const char* from = text.data();
    while (!text.empty()) {
        const char* here = text.data();
        if (!divides(take_character(text))) continue;
        if (here != from) visit(std::string_view(from, static_cast<size_t>(here - from)));
        from = text.data();
    }
    const char* end = text.data();
    if (end != from) visit(std::string_view(from, static_cast<size_t>(end - from)));
}

// Splits a sequence of word characters further: each character that `stands_alone` becomes a word,
// together with those after it that `combines`.
template <typename Word>
void split_characters(std::string_view run, bool (*stands_alone)(char32_t),
                      bool (*combines)(char32_t), Word&& visit) {
    size_t from = 0;
    bool alone = false;  // the word at `from` is a single character
    for (std::string_view rest = run; !rest.empty();) {
        const size_t here = run.size() - rest.size();
        const char32_t character = take_character(rest);
        const bool joins =
            here == from || combines(character) || (!alone && !stands_alone(character));
        if (!joins) {
            visit(run.substr(from, here - from));
            from = here;
        }
        if (here == from) alone = stands_alone(character);
    }
    if (from < run.size()) visit(run.substr(from));
}

// Includes what normalisation joins with the character before it: Korean vowels and final
// consonants, and the voicing marks of narrow katakana.
bool is_part_of_character(char32_t character) {
    return is_mark(character) || is_within(character, {{0x1160, 0x11FF}, {0xFF9E, 0xFF9F}});
}

// Splits a name before each capital letter that begins a word: get|HTTP|Code, but URLs.
template <typename Word>
void split_cases(std::string_view name, Word&& visit) {
    const auto is_small = [](char32_t c) { return is_alphabetic(c) && !is_upper_case(c); };
    const auto take = [](std::string_view& text) {
        return text.empty() ? 0 : take_character(text);
    };
    size_t from = 0;
    std::string_view rest = name;
    char32_t previous = take(rest);
    while (!rest.empty()) {
        const size_t here = name.size() - rest.size();
        const char32_t character = take(rest);
        std::string_view ahead = rest;
        const char32_t next = take(ahead);
        const bool begins_word = is_small(next) && (next != 's' || is_small(take(ahead)));
        if (is_upper_case(character) && (!is_upper_case(previous) || begins_word)) {
            visit(name.substr(from, here - from));
            from = here;
        }
        previous = character;
    }
    visit(name.substr(from));
}

// Numbers such as 0xFF and 1_000 stay whole. A name that was split goes to `visit_joined` too,
// without its underscores.
template <typename Word, typename Joined>
void split_code(std::string_view text, Word&& visit, Joined&& visit_joined) {
    const auto divides = [](char32_t c) { return c != '_' && !is_alphanumeric(c); };
    split(text, divides, [&](std::string_view name) {
        std::string joined(name);
        std::erase(joined, '_');
        if (name[0] >= '0' && name[0] <= '9') return visit(joined);
        split(
            name, [](char32_t c) { return c == '_'; },
            [&](std::string_view part) {
                split_cases(part, [&](std::string_view word) {
                    visit(word);
                    if (word.size() != part.size() && word.data() == part.data())
                        visit_joined(part);
                });
                if (part.size() == joined.size()) joined.clear();
            });
        if (!joined.empty()) visit_joined(joined);
    });
}

class Words : public Tokenizer {
  public:
    Words(const TextOptions& options, Use use, std::shared_ptr<const Stemmer> stemmer)
        : options_(options),
          is_version_1_(options.version.value_or(1) == 1),
          as_qdrant_(use == Use::model && !is_version_1_),
          stemmer_(std::move(stemmer)) {}

    void document(std::string_view text, const Visit& visit) const override {
        each_word(text, true, [&](std::string& token, Piece piece) {
            if (!make_token(token, piece, true)) return;
            if (options_.tokenizer == Kind::prefix) {
                visit_prefixes(token, visit);
            } else if (has_length(token, piece)) {
                visit(token);
            }
        });
    }

    std::vector<std::string> query(std::string_view text) const override {
        return tokens_of(text, false);
    }
    std::vector<std::string> phrase(std::string_view text) const override {
        return tokens_of(text, true);
    }
    bool drops_words() const override {
        return options_.tokenizer != Kind::prefix &&
               (!stopwords_.empty() || options_.min_token_len > 1u || options_.max_token_len);
    }
    bool has_prefixes() const override { return options_.tokenizer == Kind::prefix; }
    void all_tokens(std::string_view text, bool is_document, const Visit& visit) const override {
        if (has_prefixes()) {
            return each_word(text, is_document, [&](std::string& token, Piece piece) {
                if (make_token(token, piece, false)) visit(token);
            });
        }
        if (!drops_words()) {
            if (is_document) return document(text, visit);
            for (const std::string& token : phrase(text)) visit(token);
            return;
        }
        each_word(text, is_document, [&](std::string& token, Piece piece) {
            if (token.empty()) return;
            const std::string dropped = '\xff' + token;  // UTF-8 does not have this byte
            visit(make_token(token, piece, true) && has_length(token, piece) ? token : dropped);
        });
    }

    // Tokens come from the normalised text, whose positions differ. So this tokenises each word of
    // the original on its own.
    void locate(std::string_view text, const VisitPlace& visit) const override {
        const auto visit_part = [&](std::string_view part) {
            const auto begin = static_cast<size_t>(part.data() - text.data());
            document(part,
                     [&](std::string_view token) { visit(token, begin, begin + part.size()); });
        };
        const auto divides = [this](char32_t c) {
            if (options_.tokenizer == Kind::whitespace) return is_white_space(c);
            return !is_word_character(c) && !is_alphanumeric(c) && !is_mark(c) &&
                   (c != '_' || options_.tokenizer != Kind::code);
        };
        split(text, divides, [&](std::string_view run) {
            if (options_.tokenizer != Kind::multilingual) return visit_part(run);
            if (is_version_1_) return split_characters(run, is_unspaced, is_mark, visit_part);
            const char* previous = nullptr;
            split_characters(run, is_paired, is_part_of_character, [&](std::string_view part) {
                if (previous != nullptr)
                    locate_pair(text, {previous, part.data() + part.size()}, visit);
                visit_part(part);
                previous = part.data();
            });
        });
    }

    // In Qdrant, a stop word with an accent has no effect on tokens without accents.
    void add_stopword(std::string_view word, bool is_custom) {
        std::string normal(word);
        if (is_version_1_) {
            convert_as_version_1(normal);
        } else if (options_.lowercase) {
            to_lower_case(normal, as_qdrant_);
        }
        stopwords_.insert(std::move(normal));
        if (is_version_1_ || as_qdrant_ || (!is_custom && options_.tokenizer != Kind::multilingual))
            return;
        std::vector<std::string> words;
        each_word(word, false, [&](std::string& each, Piece) { words.push_back(each); });
        if (words.size() == 1) stopwords_.insert(std::move(words[0]));
    }

  private:
    using VisitWord = std::function<void(std::string&, Piece)>;

    void locate_pair(std::string_view text, std::string_view pair, const VisitPlace& visit) const {
        const auto begin = static_cast<size_t>(pair.data() - text.data());
        each_word(pair, true, [&](std::string& token, Piece piece) {
            if (piece == Piece::pair && make_token(token, piece, true))
                visit(token, begin, begin + pair.size());
        });
    }

    std::vector<std::string> tokens_of(std::string_view text, bool with_characters) const {
        std::vector<std::string> tokens;
        const bool prefix = options_.tokenizer == Kind::prefix;
        each_word(text, as_qdrant_, [&](std::string& token, Piece piece) {
            if (piece == Piece::character && !with_characters) return;
            // Keep stop words in a prefix query: they may be the beginning of a longer word.
            if (!make_token(token, piece, !prefix)) return;
            const std::string_view whole =
                prefix ? first_characters(token, prefix_max()) : std::string_view(token);
            if (has_length(whole, piece)) tokens.emplace_back(whole);
        });
        return tokens;
    }

    void convert_as_version_1(std::string& word) const {
        std::string out;
        for (std::string_view rest = word; !rest.empty();) {
            char32_t character = take_character(rest);
            if (options_.lowercase) character = lower(character);
            if (options_.ascii_folding) {
                append_folded(out, character);
            } else {
                append_character(out, character);
            }
        }
        word.swap(out);
    }

    void convert(std::string& word) const {
        if (is_version_1_) return convert_as_version_1(word);
        if (options_.ascii_folding) fold_to_ascii(word);
        if (options_.lowercase) to_lower_case(word, as_qdrant_);
    }

    // Visits the words after convert().
    void each_word(std::string_view text, bool with_joined, const VisitWord& visit) const {
        std::string composed, word;
        if (!is_version_1_ && !as_qdrant_) text = normalize(text, Normal::nfc, composed);
        const auto whole = [&](std::string_view each) {
            convert(word.assign(each));
            visit(word, Piece::word);
        };
        const auto divides = [this](char32_t c) {
            return !(is_version_1_ ? is_word_character(c) : is_alphanumeric(c));
        };
        if (options_.tokenizer == Kind::whitespace) {
            split(text, is_white_space, whole);
        } else if (options_.tokenizer == Kind::code) {
            std::vector<std::string> joined;  // after all words, so that they interrupt no phrase
            split_code(text, whole, [&](std::string_view each) {
                if (options_.lowercase && with_joined) joined.emplace_back(each);
            });
            std::ranges::for_each(joined, whole);
        } else if (options_.tokenizer != Kind::multilingual) {
            split(text, divides, whole);
        } else if (is_version_1_) {
            split(
                text, [](char32_t c) { return !is_word_character(c) && !is_mark(c); },
                [&whole](std::string_view run) {
                    split_characters(run, is_unspaced, is_mark, whole);
                });
        } else {
            split_multilingual(text, as_qdrant_, [&](std::string& each, Piece piece) {
                convert(each);
                // In an index, a word in capitals must not end with another sigma.
                if (!as_qdrant_ && each.ends_with("\u03C2"))
                    each.replace(each.size() - 2, 2, "\u03C3");
                visit(each, piece);
            });
        }
    }

    // Converts a word to a token. Returns false if the token is empty or, with `stops`, a stop
    // word.
    bool make_token(std::string& token, Piece piece, bool stops) const {
        if (stops && stopwords_.count(token) != 0) return false;
        const bool stems = stemmer_ != nullptr && piece == Piece::word;
        if (stems && as_qdrant_) {
            stem_as_qdrant(*stemmer_, options_.stemmer, token);
            return true;  // some Greek words have an empty stem
        }
        if (stems) stemmer_->stem(token);
        return !token.empty();
    }

    // A pair is a part of a word of any length.
    bool has_length(std::string_view token, Piece piece) const {
        if (piece == Piece::pair || (!options_.min_token_len && !options_.max_token_len))
            return true;
        const size_t length = piece == Piece::word ? count_characters(token) : 1;
        return length >= options_.min_token_len.value_or(0) &&
               length <= options_.max_token_len.value_or(std::numeric_limits<uint32_t>::max());
    }

    size_t prefix_max() const {
        return std::min<size_t>(kPrefixCharactersMax,
                                options_.max_token_len.value_or(kPrefixCharactersMax));
    }

    void visit_prefixes(std::string_view token, const Visit& visit) const {
        std::string_view rest = token;
        const size_t least = std::max<size_t>(1, options_.min_token_len.value_or(1));
        const size_t most = prefix_max();
        for (size_t length = 1; length <= most && !rest.empty(); ++length) {
            take_character(rest);
            if (length >= least) visit(token.substr(0, token.size() - rest.size()));
        }
    }

    const TextOptions options_;
    const bool is_version_1_, as_qdrant_;
    std::unordered_set<std::string> stopwords_;
    const std::shared_ptr<const Stemmer> stemmer_;
};

Status add_language(Words& words, std::string_view language, bool is_version_1) {
    const auto add = [&words](std::string_view word) { words.add_stopword(word, false); };
    std::optional<std::string_view> list = is_version_1 ? stopwords_of(language) : std::nullopt;
    if (list) {
        while (!list->empty()) add(base::take_until(' ', *list));
        return {};
    }
    if (for_each_stopword(language, add)) return {};
    return Status::make_unsupported("stopwords: no list for language '", language.substr(0, 64),
                                    "' (supported: ", language_names(true), ")");
}

Status check(const TextOptions& options) {
    namespace limits = base::limits;
    if (options.tokenizer > Kind::code) {
        return Status::make_invalid("tokenizer: ", static_cast<unsigned>(options.tokenizer),
                                    " is not a valid tokenizer");
    }
    if (options.version > kTokenVersion) {
        return Status::make_unsupported("token_version: ", unsigned{*options.version},
                                        " is not known to this version of Grape");
    }
    if (options.stopwords.size() > limits::stopwords_max) {
        return Status::make_limit("stopwords: ", options.stopwords.size(),
                                  " words are too many (maximum ", limits::stopwords_max, ")");
    }
    if (options.min_token_len && options.max_token_len &&
        *options.min_token_len > *options.max_token_len) {
        return Status::make_invalid("min_token_len: ", *options.min_token_len,
                                    " is larger than max_token_len (", *options.max_token_len, ")");
    }
    return {};
}

}  // namespace

Result<std::shared_ptr<const Tokenizer>> Tokenizer::make(const TextOptions& options, Use use) {
    GRAPE_TRY(check(options));
    std::shared_ptr<const Stemmer> stemmer;
    if (!options.stemmer.empty()) {
        GRAPE_ASSIGN(stemmer, Stemmer::make(options.stemmer));
    }
    auto words = std::make_shared<Words>(options, use, std::move(stemmer));
    std::unordered_set<std::string> added;
    for (const std::string& language : options.stopword_languages) {
        if (!added.insert(language).second) continue;
        GRAPE_TRY(add_language(*words, language, options.version.value_or(1) == 1));
    }
    for (const std::string& each : options.stopwords) words->add_stopword(each, true);
    return std::shared_ptr<const Tokenizer>(std::move(words));
}

}  // namespace grape::index::text
