// Full text search: ranks the points of a shard by the BM25 score of one payload field.
//
// Each point with at least one token in the field is a document. As in Qdrant, all strings of an
// array form one document, repeated words of the query count once, and the statistics include all
// documents, whatever the filter is. With n documents, of which n_t contain the term t, the score
// is
//
//   sum over t of  ln(1 + (n - n_t + 0.5) / (n_t + 0.5)) * f * (k + 1) / (f + k * (1 - b + b * l /
//   L))
//
// where f is how often t occurs in the document, l the length of the document in tokens and L the
// average length.
//
// Thread-safe: no shared state. The ShardSource belongs to the calling thread.
#pragma once

#include <string>
#include <vector>

#include "core/index/text/word_counts.h"
#include "core/query/nearest.h"
#include "core/query/row_filter.h"

namespace grape::query {

struct TextQuery {
    payload::JsonPath field;
    std::string text;
    double k = 1.2;   // how fast the score saturates with the frequency of a term, from 0 to 1e9
    double b = 0.75;  // how much longer documents are penalised, from 0 to 1
    uint64_t limit = 10;
    RowFilter* filter = nullptr;  // owned by the caller; null: all points
    // If not null, only these rows are ranked, such as the results of a prefetch.
    const std::vector<uint32_t>* rows = nullptr;
    const index::text::WordCounts* words = nullptr;  // null: those of the shard
    bool is_question = false;  // stop words count less and names more (question_words.h)
    bool typos = false;        // similar tokens count too (docs/design/0032)
};

// Returns the points that contain at least one term of the query, best first and then by id. The
// field must have a text index.
base::Result<std::vector<Hit>> rank_text(const ShardSource& shard, const TextQuery& query);
base::Result<index::text::WordCounts> count_words(const ShardSource& shard, const TextQuery& query);

}  // namespace grape::query
