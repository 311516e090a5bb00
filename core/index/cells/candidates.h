// Candidates: the entries of lists that may be results of one query, until they have exact scores.
// The most likely ones get theirs first, which often rules out the others. The vectors of one step
// are requested from the disk together.
// Not thread-safe: belongs to one search.
#pragma once

#include <cmath>
#include <functional>

#include "core/index/cells/row_map.h"
#include "core/index/cells/scanner.h"

namespace grape::index::cells {

// Where the vector of an entry is. Without `data`, the entry is outdated.
struct Place {
    const VectorSegment* data = nullptr;
    uint32_t position = 0, row = 0;
};
using FindPlace = std::function<base::Result<Place>(const Estimate& entry)>;

// Returns the vector of a row as floats, for a query that measures an index. Of a multi-vector,
// `number` selects one of its vectors pseudo-randomly.
base::Result<std::vector<float>> values_of(const Space& space, const FindPlace& find, uint32_t row,
                                           size_t number = 0);

class Candidates {
  public:
    // What the items of the entries are. Of `rows`, each gets one score, however many entries it
    // has. `homes` are rows that come only once.
    enum class Items : uint8_t { rows, homes, positions };

    // `space`, `find` and what `query` refers to must outlive this object. See Scanner::collect()
    // for `deviations`.
    Candidates(const Space& space, const FlatQuery& query, Items items, const FindPlace& find,
               float deviations);

    // The entries that it gets become candidates.
    Scanner& scanner() { return scanner_; }
    // Call this after the scanner has collected something else.
    void collect() { scanner_.collect(pending_, bound(), deviations_); }
    // The highest value that a result can have.
    double bound() const { return std::min(scanner_.value_of(query_.top->bound()), guessed_); }
    // Lets estimates stand in for exact scores until finish(), which reads all vectors together.
    void defer() { defers_ = true; }
    // Saves memory, but scores some candidates that a later bound would have ruled out.
    void keep_few() { pending_max_ = 256; }
    // Call this after each list. It scores candidates if there are too many.
    base::Status limit();
    // Scores the candidates that are likely to be results.
    base::Status improve();
    // Scores all candidates that may be results.
    base::Status finish();
    // The least number of a list among the scored entries of a row.
    std::optional<uint32_t> list_of(uint32_t row) const { return scored_.find(row); }
    // The share of the good candidates that are current and pass the query's test.
    double yield() const {
        return (static_cast<double>(accepted_) + 1) /
               (static_cast<double>(accepted_ + rejected_) + 1);
    }
    // While scores are deferred: the entries that will probably be the results.
    std::span<const Estimate> guesses() const { return guesses_; }

  private:
    base::Result<Place> find(const Estimate& entry);
    base::Result<bool> matches(uint32_t row);
    base::Status guess();
    base::Status announce(std::span<const Estimate> due);
    base::Status score_until(float Estimate::*value);
    // Brings the vectors of these places into memory, and requests them for the CPU's cache.
    base::Status hold(size_t first, size_t count);
    // Scores the first `count`.
    base::Status score(std::span<const Estimate> due, size_t count);

    const Space& space_;
    const FlatQuery query_;
    const Items items_;
    const FindPlace& find_;
    const float deviations_;
    Scanner scanner_;
    std::vector<Estimate> pending_;
    RowMap scored_, guessed_rows_;
    uint64_t accepted_ = 0, rejected_ = 0;
    uint64_t distinct_ = 0, repeated_ = 0;  // entries that were due for a score
    std::vector<Place> places_;
    std::vector<const uint8_t*> vectors_;  // of these places; null unless they are in memory
    std::vector<VectorBlock> blocks_;      // own those that hold() has read last
    size_t pending_max_ = 4096;
    bool defers_ = false, reads_ahead_ = false;
    std::vector<Estimate> guesses_;  // a heap
    double guessed_ = HUGE_VAL;      // the value of the worst of them, once they are enough
    size_t guessed_entries_ = 0;     // the first of `pending_`
};

}  // namespace grape::index::cells
