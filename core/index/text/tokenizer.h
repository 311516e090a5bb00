// Tokenizer: splits text into the tokens that text indexes and text conditions compare. Kinds and
// options are the same as in Qdrant:
//   word           sequences of letters and digits
//   whitespace     text between white space
//   prefix         as `word`, but a document also gets every prefix of its words
//   multilingual   see multilingual.h; in version 1, each character of a script without spaces
//   code           as `word`, but also split where the case changes
// Stored indexes and vectors depend on the tokens, so other rules need a new version.
// Immutable and thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace grape::index::text {

struct TextOptions {
    // Stored on disk: the values must not change.
    enum class Kind : uint8_t { prefix = 0, whitespace = 1, word = 2, multilingual = 3, code = 4 };
    Kind tokenizer = Kind::word;
    bool lowercase = true;
    bool ascii_folding = false;
    bool phrase_matching = false;
    std::optional<uint32_t> min_token_len, max_token_len;  // in characters
    std::string stemmer;                                   // a Snowball language, or empty
    std::vector<std::string> stopword_languages, stopwords;
    static constexpr size_t first_late = 9;  // see net/cluster/codec.h
    std::optional<uint8_t> version;          // missing: 1
};

inline constexpr uint8_t kTokenVersion = 2;

class Tokenizer {
  public:
    // An index finds more than Qdrant's tokens would, for example decomposed accents. A model has
    // exactly those tokens, because stored vectors can be from Qdrant.
    enum class Use : uint8_t { index, model };

    // Returns Code::unsupported for an unknown language, Code::limit for too many stop words, and
    // Code::invalid for other invalid options.
    static base::Result<std::shared_ptr<const Tokenizer>> make(const TextOptions& options,
                                                               Use use = Use::index);
    virtual ~Tokenizer() = default;
    // Calls `visit` for each token of a document, in order. A token that occurs twice is visited
    // twice.
    virtual void document(std::string_view text,
                          const std::function<void(std::string_view token)>& visit) const = 0;
    // Returns the tokens of a query, in order. With the kind `prefix`, these are the words without
    // their shorter prefixes, and stop words are included.
    virtual std::vector<std::string> query(std::string_view text) const = 0;
    // Returns the tokens that follow each other in a document that contains the text.
    virtual std::vector<std::string> phrase(std::string_view text) const = 0;
    // Whether phrase() can lack words: stop words, and those that are too short or too long.
    virtual bool drops_words() const = 0;
    // Whether the kind is `prefix`. all_tokens() then gives whole words instead.
    virtual bool has_prefixes() const = 0;
    // As document() or phrase(), but each dropped word gives a token that equals no other word's.
    virtual void all_tokens(std::string_view text, bool is_document,
                            const std::function<void(std::string_view token)>& visit) const = 0;
    // Visits the tokens of a document, each with the range of bytes of the whole word that it is
    // from, or of its pair of characters. The ends of these ranges never decrease.
    using VisitPlace = std::function<void(std::string_view token, size_t begin, size_t end)>;
    virtual void locate(std::string_view text, const VisitPlace& visit) const = 0;
    size_t count_words(std::string_view text) const {
        size_t words = 0;
        all_tokens(text, false, [&words](std::string_view) { ++words; });
        return words;
    }
};

}  // namespace grape::index::text
