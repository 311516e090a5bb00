// Finds the tokens of a text index that differ from the words of a query by typing errors. It reads
// all distinct tokens of the index, but no postings.
// Thread-safe: no shared state. The ShardSource belongs to the calling thread.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/query/shard_source.h"

namespace grape::query {

struct SimilarWord {
    std::string token;
    size_t word = 0;  // its position in the query's words
    unsigned errors = 0;
};

// Returns at most limits::similar_words_max tokens for each word: those with the fewest errors, and
// then the most frequent ones. The words themselves are left out.
base::Result<std::vector<SimilarWord>> find_similar_words(const ShardSource& shard,
                                                          const payload::JsonPath& path,
                                                          const FieldIndex& field,
                                                          std::span<const std::string> words);

}  // namespace grape::query
