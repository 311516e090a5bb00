// The two searches whose results answer a question, and the field whose words it looks for. These
// are the same in a database and in a cluster. Thread-safe: pure functions.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "core/query/answers.h"
#include "core/reply/replies.h"
#include "core/request/field_path.h"
#include "core/request/messages.h"

namespace grape::engine::snapshot {
class Collection;
}

namespace grape::engine::read {

// The text indexes of a collection.
struct TextIndexes {
    // Returns the field of a question that names none: the `text_field` of the collection's
    // metadata, or else its only field with a text index.
    base::Result<std::string> default_field(const request::FieldPath& at) const;

    base::JsonValue metadata;
    std::map<std::string, std::shared_ptr<const index::text::Tokenizer>> tokenizers =
        {};  // by path
};
TextIndexes text_indexes_of(const snapshot::Collection& collection);
base::Result<TextIndexes> text_indexes_of(const reply::CollectionInfo& info);

inline request::TextRanking words_of(const request::Question& question) {
    return {.text = question.text, .is_question = true, .typos = question.typos};
}

// Returns the search by meaning and that by words, without filters. `search` is the QueryPoints or
// the Prefetch of the question, and `limit` includes its offset.
template <typename Search>
std::vector<request::Prefetch> searches_for(const request::Question& question, const Search& search,
                                            uint64_t limit) {
    std::vector<request::Prefetch> out(2);
    out[0].query = request::Nearest{question.example};
    out[0].using_vector = search.using_vector;
    out[0].limit = std::max(limit, query::kAnswerSample);
    out[0].params = search.params;
    out[1].query = words_of(question);
    out[1].using_vector = question.field;
    out[1].limit = query::kAnswerSample;
    return out;
}

}  // namespace grape::engine::read
