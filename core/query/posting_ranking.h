// PostingRanking: finds the documents with the highest BM25 scores in one segment of a text index.
//
// It adds up scores term by term in a window of rows, the rarest terms first. Once enough results
// are known, documents that contain only frequent terms cannot be among the best any more. The
// postings of these terms then only count for the remaining candidates (the MaxScore algorithm).
// Block maxima tell how much each term can add in the window.
//
// Invariants: the scores do not depend on what is skipped, because the terms of each document are
// added in the same order.
//
// Not thread-safe: belongs to one query.
#pragma once

#include <optional>
#include <vector>

#include "core/index/field/token_postings.h"
#include "core/index/field/token_weight.h"
#include "core/index/top_k.h"
#include "core/query/nearest.h"
#include "core/query/row_filter.h"

namespace grape::query {

// The part of the BM25 formula that depends on a term's frequency in a document.
struct Bm25 {
    float constant = 0, per_token = 0;

    Bm25(double k, double b, double average_length)
        : constant(static_cast<float>(k * (1 - b))),
          per_token(static_cast<float>(k * b / average_length)) {}
    // Returns a number from 0 to 1. The score is the sum of share * weight over all terms.
    float share(float frequency, float length) const {
        return frequency / (frequency + constant + per_token * length);
    }
    float share(uint32_t packed_weight) const {
        const auto weight = index::field::TokenWeight::unpack(packed_weight);
        return share(static_cast<float>(weight.frequency), static_cast<float>(weight.length));
    }
    float share_max(const index::field::packed::BlockHead& maxima) const {
        const bool has_limit =
            maxima.frequency_max != index::field::packed::BlockHead::kAnyFrequency &&
            maxima.frequency_max != 0;
        return 1 / (1 + (has_limit ? constant / maxima.frequency_max : 0) +
                    per_token * 2 * maxima.spacing_min);
    }
};

// The best documents so far. Documents that the query excludes are not added.
class TextHits {
  public:
    // `rows` and `filter` restrict the results; both may be null.
    TextHits(const ShardSource& shard, uint64_t limit, const std::vector<uint32_t>* rows,
             RowFilter* filter);

    // Documents with a lower score are not added.
    float threshold() const { return -top_.bound(); }
    bool may_match(uint32_t row) const {
        return (!rows_ || rows_->test(row)) && (filter_ == nullptr || filter_->may_match(row));
    }
    // The sets that may_match() tests. Each may be null.
    std::array<const index::field::RowBitset*, 2> sets() const {
        return {filter_ != nullptr ? &filter_->possible() : nullptr, rows_ ? &*rows_ : nullptr};
    }
    // The maximum number of rows for which may_match() returns true, and these rows.
    uint64_t count_max() const;
    index::field::RowBitset possible() const;
    base::Status offer(uint32_t row, float score);
    index::StopToken stop() const { return shard_.stop(); }
    // Returns the hits, best first, and leaves none.
    std::vector<Hit> take();

  private:
    const ShardSource& shard_;
    index::TopK top_;
    std::optional<index::field::RowBitset> rows_;
    RowFilter* const filter_;
};

struct RankedTerm {
    float weight = 0;
    index::field::TokenPostings postings;
    double density = 0;  // the share of the rows of the segment that have it
};

class PostingRanking {
  public:
    // `terms` must be ordered by weight, the highest first. `current` are the rows whose entry in
    // the segment is current.
    PostingRanking(std::vector<RankedTerm> terms, const Bm25& formula,
                   const index::field::RowBitset& current, TextHits& hits);

    // `rows` are those from the first to the last of the segment.
    base::Status rank_all(index::field::PartSpan rows);
    // Has the same result as rank_all(), but looks up each row that the query does not exclude.
    // This is faster if there are few.
    base::Status rank_selected();

  private:
    // A term costs some time in each window, but the threshold only rises between windows.
    static constexpr size_t kWindowRowsMin = 1024, kWindowRowsMax = 16384;
    enum class Listed : uint8_t { no, yes };

    // Sets `rest_` for the rows [first, end).
    base::Status find_bounds(uint32_t first, uint64_t end);
    base::Status rank_window();
    // These add the score of a term: to all its rows, which become candidates, or else only to
    // candidates, by reading its rows or by looking each candidate up.
    base::Status add_to_all(RankedTerm& term);
    base::Status add_by_reading(RankedTerm& term);
    base::Status add_by_lookups(RankedTerm& term);
    // Drops the candidates whose place fails the test.
    template <typename Test>
    void keep_candidates(const Test& test);
    // Drops those whose score is too low even if they contain all terms from `next` on.
    void drop_hopeless(size_t next);
    // Looks up all terms of a document, and then offers it.
    base::Status complete(uint32_t row);

    std::vector<RankedTerm> terms_;
    const Bm25 formula_;
    const index::field::RowBitset& current_;
    TextHits& hits_;
    // rest_[i] is at least the sum that the terms from i on can add to a score.
    std::vector<float> rest_;
    uint32_t first_ = 0, end_ = 0;  // the rows of the window
    // The first `count_` are places in the window, in any order, and exactly these are listed.
    // Only they have a score.
    std::vector<uint16_t> candidates_;
    size_t count_ = 0;
    std::vector<Listed> listed_;
    std::vector<float> scores_;
};

}  // namespace grape::query
