// The two searches whose results answer a question. A database and a cluster run the same ones.
// Thread-safe: a pure function.
#pragma once

#include <algorithm>
#include <vector>

#include "core/query/answers.h"
#include "core/request/messages.h"

namespace grape::engine::read {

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
    out[1].query = request::TextRanking{.text = question.text, .is_question = true};
    out[1].using_vector = question.field;
    out[1].limit = query::kAnswerSample;
    return out;
}

}  // namespace grape::engine::read
