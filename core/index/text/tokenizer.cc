// Text becomes tokens in these steps: split into words, convert to lower case, fold to ASCII,
// remove stop words, stem, check the length.
#include "core/index/text/tokenizer.h"

#include <algorithm>
#include <limits>
#include <unordered_set>

#include "core/base/limits.h"
#include "core/base/split.h"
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

// Splits a sequence of word characters further if it contains a script written without spaces: each
// character of such a script becomes a word, together with its combining marks.
template <typename Word>
void split_unspaced(std::string_view run, Word&& visit) {
    size_t from = 0;
    bool alone = false;  // the word at `from` is a single unspaced character
    for (std::string_view rest = run; !rest.empty();) {
        const size_t here = run.size() - rest.size();
        const char32_t character = take_character(rest);
        const bool joins =
            here == from || is_mark(character) || (!alone && !is_unspaced(character));
        if (!joins) {
            visit(run.substr(from, here - from));
            from = here;
        }
        if (here == from) alone = is_unspaced(character);
    }
    if (from < run.size()) visit(run.substr(from));
}

class Words : public Tokenizer {
  public:
    Words(const TextOptions& options, std::shared_ptr<const Stemmer> stemmer)
        : options_(options), stemmer_(std::move(stemmer)) {}

    void document(std::string_view text, const Visit& visit) const override {
        std::string token;
        each_word(text, [&](std::string_view word) {
            if (!make_token(word, true, token)) return;
            if (options_.tokenizer == Kind::prefix) {
                visit_prefixes(token, visit);
            } else if (has_length(token)) {
                visit(token);
            }
        });
    }

    std::vector<std::string> query(std::string_view text) const override {
        std::vector<std::string> tokens;
        const bool prefix = options_.tokenizer == Kind::prefix;
        std::string token;
        each_word(text, [&](std::string_view word) {
            // Keep stop words in a prefix query: they may be the beginning of a longer word.
            if (!make_token(word, !prefix, token)) return;
            const std::string_view whole =
                prefix ? first_characters(token, prefix_max()) : std::string_view(token);
            if (has_length(whole)) tokens.emplace_back(whole);
        });
        return tokens;
    }

    void add_stopword(std::string_view word) {
        std::string normal;
        normalize(word, normal);
        stopwords_.insert(std::move(normal));
    }

  private:
    void normalize(std::string_view word, std::string& out) const {
        out.clear();
        while (!word.empty()) {
            char32_t character = take_character(word);
            if (options_.lowercase) character = lower(character);
            if (options_.ascii_folding) {
                append_folded(out, character);
            } else {
                append_character(out, character);
            }
        }
    }

    template <typename Word>
    void each_word(std::string_view text, Word&& visit) const {
        if (options_.tokenizer == Kind::whitespace) {
            split(
                text, [](char32_t c) { return is_white_space(c); }, visit);
            return;
        }
        const auto divides = [](char32_t c) { return !is_word_character(c); };
        if (options_.tokenizer != Kind::multilingual) {
            split(text, divides, visit);
            return;
        }
        split(
            text, [](char32_t c) { return !is_word_character(c) && !is_mark(c); },
            [&visit](std::string_view run) { split_unspaced(run, visit); });
    }

    // Converts a word to a token. Returns false if the token is empty or, with `stops`, a stop
    // word.
    bool make_token(std::string_view word, bool stops, std::string& token) const {
        normalize(word, token);
        if (stops && stopwords_.count(token) != 0) return false;
        if (stemmer_ != nullptr) stemmer_->stem(token);
        return !token.empty();
    }

    bool has_length(std::string_view token) const {
        if (!options_.min_token_len && !options_.max_token_len) return true;
        const size_t length = count_characters(token);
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
    std::unordered_set<std::string> stopwords_;
    const std::shared_ptr<const Stemmer> stemmer_;
};

Status add_language(Words& words, std::string_view language) {
    std::optional<std::string_view> list = stopwords_of(language);
    if (!list) {
        return Status::make_unsupported("stopwords: no list for language '", language.substr(0, 64),
                                        "' (supported: ", stopword_languages(), ")");
    }
    while (!list->empty()) words.add_stopword(base::take_until(' ', *list));
    return {};
}

Status check(const TextOptions& options) {
    namespace limits = base::limits;
    if (options.tokenizer > Kind::multilingual) {
        return Status::make_invalid("tokenizer: ", static_cast<unsigned>(options.tokenizer),
                                    " is not a valid tokenizer");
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

Result<std::shared_ptr<const Tokenizer>> Tokenizer::make(const TextOptions& options) {
    GRAPE_TRY(check(options));
    std::shared_ptr<const Stemmer> stemmer;
    if (!options.stemmer.empty()) {
        GRAPE_ASSIGN(stemmer, Stemmer::make(options.stemmer));
    }
    auto words = std::make_shared<Words>(options, std::move(stemmer));
    for (const std::string& language : options.stopword_languages) {
        GRAPE_TRY(add_language(*words, language));
    }
    for (const std::string& each : options.stopwords) words->add_stopword(each);
    return std::shared_ptr<const Tokenizer>(std::move(words));
}

}  // namespace grape::index::text
