#include "core/index/flat_search.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "core/base/system/prefetch.h"
#include "core/index/screen.h"

namespace grape::index {
namespace {

using base::Status;

constexpr float kWorst = std::numeric_limits<float>::max();

// Scores vectors for some queries, and offers them to their heaps.
class Scan {
  public:
    // `rows` is about the number of vectors to come.
    Scan(const FlatShape& shape, std::span<const FlatQuery> queries, uint64_t rows,
         FlatScope scope = FlatScope::all)
        : shape_(shape), queries_(queries), scope_(scope) {
        if (const auto* const kernels = Screen::kernels_for(shape, queries.size(), rows))
            screen_.emplace(*kernels, shape, queries);
    }

    Status add_segment(const SegmentView& segment, uint32_t first, uint32_t end);
    // vectors[i] belongs to rows[i].
    Status add_rows(std::span<const uint32_t> rows, std::span<const uint8_t* const> vectors);

  private:
    bool skips(const SegmentView& segment, uint32_t position) const {
        return segment.deleted.test(position) ||
               (scope_ == FlatScope::unindexed && segment.is_covered(position));
    }
    Status score_block(const SegmentView& segment, const VectorBlock& block,
                       const FlatQuery& query);
    Status screen_block(const SegmentView& segment, const VectorBlock& block);

    const FlatShape& shape_;
    const std::span<const FlatQuery> queries_;
    const FlatScope scope_;
    const vector::ScoreBlock kernel_ = vector::score_block(shape_.datatype, shape_.distance);
    std::optional<Screen> screen_;
    std::vector<float> scores_;
    std::vector<uint32_t> rows_;
    std::vector<const uint8_t*> vectors_;
};

Status Scan::score_block(const SegmentView& segment, const VectorBlock& block,
                         const FlatQuery& query) {
    GRAPE_TRY(query.stop.check());
    scores_.resize(block.count);
    kernel_(query.query, block.vectors, block.row_bytes, block.count, shape_.dim, scores_.data());
    for (uint32_t i = 0; i < block.count; ++i) {
        const float key = key_of_score(scores_[i], shape_.distance);
        if (key > query.top->bound() || skips(segment, block.first + i)) continue;
        uint32_t row = 0;
        GRAPE_TRY(segment.data->rows(block.first + i, std::span(&row, 1)));
        GRAPE_TRY(offer(query, {key, row}));
    }
    return {};
}

Status Scan::screen_block(const SegmentView& segment, const VectorBlock& block) {
    rows_.resize(block.count);
    GRAPE_TRY(segment.data->rows(block.first, rows_));
    vectors_.clear();
    for (uint32_t i = 0; i < block.count; ++i) {
        if (skips(segment, block.first + i)) continue;
        rows_[vectors_.size()] = rows_[i];
        vectors_.push_back(block.vectors + i * block.row_bytes);
    }
    rows_.resize(vectors_.size());
    return add_rows(rows_, vectors_);
}

Status Scan::add_segment(const SegmentView& segment, uint32_t first, uint32_t end) {
    uint32_t at_once = block_positions(segment.data->row_bytes());
    if (screen_) at_once = std::max(at_once / Screen::rows_at_once, 1U) * Screen::rows_at_once;
    while (first < end) {
        if (skips(segment, first)) {
            ++first;
            continue;
        }
        GRAPE_ASSIGN(const VectorBlock block,
                     segment.data->block(first, std::min(at_once, end - first)));
        if (screen_) {
            GRAPE_TRY(screen_block(segment, block));
        } else {
            for (const FlatQuery& query : queries_) GRAPE_TRY(score_block(segment, block, query));
        }
        first += block.count;
    }
    return {};
}

Status Scan::add_rows(std::span<const uint32_t> rows, std::span<const uint8_t* const> vectors) {
    GRAPE_DCHECK(rows.size() == vectors.size());
    const auto score_row = [&](const FlatQuery& query, size_t i) -> Status {
        if (query.test != nullptr && !query.test->may_match(rows[i])) return {};
        float score = 0;
        kernel_(query.query, vectors[i], 0, 1, shape_.dim, &score);
        const float key = key_of_score(score, shape_.distance);
        return key <= query.top->bound() ? offer(query, {key, rows[i]}) : Status();
    };
    if (screen_) return screen_->run(vectors, std::cref(score_row));
    for (const FlatQuery& query : queries_) {
        GRAPE_TRY(query.stop.check());
        for (size_t i = 0; i < rows.size(); ++i) GRAPE_TRY(score_row(query, i));
    }
    return {};
}

}  // namespace

// Fetches one cache line of each vector in turn, because the CPU then reads ahead in all of them,
// also beyond kBytesMax. They go to the second-level cache; the first may be too small.
void prefetch_vectors(std::span<const uint8_t* const> vectors, size_t bytes) {
    constexpr size_t kBytesMax = 1536, kLine = 64;
    for (size_t at = 0; at < std::min(bytes, kBytesMax); at += kLine) {
        for (const uint8_t* const vector : vectors) {
            if (vector != nullptr) base::system::prefetch_far(vector + at);
        }
    }
}

float key_of_score(float score, vector::Distance distance) {
    if (std::isnan(score)) return kWorst;
    return std::clamp(higher_is_better(distance) ? -score : score, -kWorst, kWorst);
}

float score_of_key(float key, vector::Distance distance) {
    // Adding zero turns -0 into 0.
    return higher_is_better(distance) ? -key + 0.0F : key;
}

Status flat_search(std::span<const SegmentView> segments, const FlatShape& shape,
                   std::span<const FlatQuery> queries, FlatScope scope) {
    const auto count_of = [scope](const SegmentView& segment) {
        return scope == FlatScope::all ? segment.current() : segment.uncovered();
    };
    uint64_t rows = 0;
    for (const SegmentView& segment : segments) rows += count_of(segment);
    Scan scan(shape, queries, rows, scope);
    for (const SegmentView& segment : segments) {
        if (count_of(segment) != 0) GRAPE_TRY(scan.add_segment(segment, 0, segment.length));
    }
    return {};
}

Status search_unindexed(const SegmentView& segment, uint32_t first, uint32_t end,
                        const FlatShape& shape, const FlatQuery& query) {
    return Scan(shape, std::span(&query, 1), end - first, FlatScope::unindexed)
        .add_segment(segment, first, end);
}

Status flat_search(std::span<const uint32_t> rows, const VectorOfRow& vector_of,
                   const FlatShape& shape, std::span<const FlatQuery> queries) {
    static_assert(kRowsHeld % Screen::rows_at_once == 0);
    Scan scan(shape, queries, rows.size());
    std::vector<VectorBlock> blocks;  // keep the vectors valid
    std::vector<uint32_t> present;
    std::vector<const uint8_t*> vectors;
    for (const uint32_t& row : rows) {
        GRAPE_ASSIGN(VectorBlock block, vector_of(row));
        if (block.vectors != nullptr) {
            present.push_back(row);
            vectors.push_back(blocks.emplace_back(std::move(block)).vectors);
        }
        if (present.size() < kRowsHeld && &row != &rows.back()) continue;
        GRAPE_TRY(scan.add_rows(present, vectors));
        blocks.clear();
        present.clear();
        vectors.clear();
    }
    return {};
}

Status offer(const FlatQuery& query, Candidate candidate) {
    if (query.test != nullptr) {
        if (!query.test->may_match(candidate.row)) return {};
        GRAPE_ASSIGN(const bool matches, query.test->matches(candidate.row));
        if (!matches) return {};
    }
    query.top->offer(candidate);
    return {};
}

}  // namespace grape::index
