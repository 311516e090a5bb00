#include "core/engine/read/idf_weights.h"

#include <algorithm>
#include <utility>

#include "core/index/sparse/segment_indexes.h"

namespace grape::engine::read {

using base::Status;

namespace {

struct Counts {
    uint64_t vectors = 0;
    std::vector<uint64_t> by_index;  // for each index of the example: how many vectors have it
};

Status count_all(const snapshot::ShardSnapshot& shard, uint32_t number,
                 std::span<const uint32_t> indices, Counts& out) {
    const snapshot::VectorSegments& segments = shard.state().vectors[number];
    out.vectors = segments.current();
    // In a transaction, indexes that are shared with other requests would be wrong later.
    index::sparse::SegmentIndexes own;
    index::sparse::SegmentIndexes& indexes = shard.published() ? *segments.sparse : own;
    return indexes.count_vectors(segments.all, indices, out.by_index);
}

Status count_matching(const snapshot::ShardSnapshot& shard, uint32_t number,
                      query::RowFilter& corpus, std::span<const uint32_t> indices, Counts& out) {
    GRAPE_TRY(corpus.settle());
    const index::field::RowBitset& rows = corpus.possible();
    for (uint32_t row = rows.next(0); row < rows.size(); row = rows.next(row + 1)) {
        GRAPE_ASSIGN(const index::VectorBlock block, shard.vector(number, row));
        if (block.vectors == nullptr) continue;
        const auto view = vector::decode_sparse(block.at(block.first));
        if (!view) return Status::make_corrupt("the sparse vector of row ", row, " is damaged");
        ++out.vectors;
        for (size_t i = 0; i < indices.size(); ++i) {
            out.by_index[i] +=
                std::binary_search(view->indices.begin(), view->indices.end(), indices[i]) ? 1 : 0;
        }
    }
    return {};
}

}  // namespace

Status weigh_by_idf(const snapshot::ShardSnapshot& shard, uint32_t number, query::RowFilter* corpus,
                    query::Example& example, request::SearchPart* part, size_t& term) {
    Counts counts;
    const size_t size = example.indices.size(), first = std::exchange(term, term + size);
    counts.by_index.resize(size);
    const bool counts_words = part != nullptr && part->counts_words;
    if (part != nullptr && !counts_words && part->words && term <= part->words->by_term.size()) {
        counts.vectors = part->words->documents;
        std::copy_n(part->words->by_term.data() + first, size, counts.by_index.data());
    } else {
        GRAPE_TRY(corpus == nullptr
                      ? count_all(shard, number, example.indices, counts)
                      : count_matching(shard, number, *corpus, example.indices, counts));
    }
    if (counts_words) {
        index::text::WordCounts& words = first == 0 ? part->words.emplace() : *part->words;
        words.documents = counts.vectors;
        words.by_term.insert(words.by_term.end(), counts.by_index.begin(), counts.by_index.end());
    }
    for (size_t i = 0; i < example.values.size(); ++i) {
        example.values[i] *= index::sparse::idf(counts.vectors, counts.by_index[i]);
    }
    return {};
}

}  // namespace grape::engine::read
