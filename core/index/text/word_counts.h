// WordCounts: how rare the words of a query are, for BM25 and `idf`. The counts of several shards
// add up to those of their collection. Not thread-safe: a plain value.
#pragma once

#include <cstdint>
#include <vector>

namespace grape::index::text {

struct WordCounts {
    uint64_t documents = 0;
    uint64_t length = 0;  // of all documents in tokens; 0 for sparse vectors
    // The documents with each term: sorted tokens, or the indices of one example after the other.
    // With typos, each token has three counts: of the tokens with 0, 1 and 2 errors.
    std::vector<uint64_t> by_term = {};
};

}  // namespace grape::index::text
