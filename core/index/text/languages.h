// The languages of stop words and stemmers. Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace grape::index::text {

struct Language {
    std::string_view name, short_name;
    // `of_qdrant`: Qdrant has the stemmer too, so the model `bm25` uses it by default.
    enum class Stems : uint8_t { none, own, of_qdrant } stems;
    bool needs_pairs;  // the tokenizer `word` does not find its words
};

// Accepts both names. Returns null if the language is unknown.
const Language* find_language(std::string_view name);
// Separated by spaces.
std::string language_names(bool with_stopwords_only);

bool has_stopwords(std::string_view language);
// Visits the stop words in version 2 of tokens. Returns false if the language has no list.
bool for_each_stopword(std::string_view language,
                       const std::function<void(std::string_view)>& visit);

}  // namespace grape::index::text
