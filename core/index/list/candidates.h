// Candidates: the entries of lists that may be results of one query, until they have exact scores.
// The most likely ones get theirs first, which often rules out the others. The vectors of one step
// are requested from the disk together.
// Not thread-safe: belongs to one search.
#pragma once

#include <cmath>
#include <functional>

#include "core/index/list/list_scanner.h"

namespace grape::index::list {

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
    // What the items of the entries are. The query's test may reject untested rows before `find`.
    enum class Items : uint8_t { untested_rows, tested_rows, others };

    // An entry whose exact score was better than the bound of the heap.
    struct Hit : Estimate {
        float key = 0;
    };

    // `space` and what `query` refers to must outlive this object. See ListScanner::scan() for
    // `deviations`.
    Candidates(const Space& space, const FlatQuery& query, Items items, FindPlace find,
               double deviations);

    ListScanner& scanner() { return scanner_; }
    // The highest value that a result can have.
    double bound() const { return std::min(scanner_.value_of(query_.top->bound()), guessed_); }
    // Lets estimates stand in for exact scores until finish(), which reads all vectors together.
    void defer() { defers_ = true; }
    // Saves memory, but scores some candidates that a later bound would have ruled out.
    void keep_few() { pending_max_ = 256; }
    // Returns the value of the list's centre.
    base::Result<double> add(const CodeList& list, uint32_t number,
                             ListScanner::Frame* frame = nullptr);
    // Scores the candidates that are likely to be results.
    base::Status improve() { return defers_ ? guess() : score_until(&Estimate::likely); }
    // Scores all candidates that may be results.
    base::Status finish();
    std::span<const Hit> hits() const { return hits_; }
    // While scores are deferred: the entries that will probably be the results.
    std::span<const Estimate> guesses() const { return guesses_; }

  private:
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
    const FindPlace find_;
    const double deviations_;
    ListScanner scanner_;
    std::vector<Estimate> pending_;
    std::vector<Hit> hits_;
    std::vector<std::pair<Place, const Estimate*>> places_;
    std::vector<const uint8_t*> vectors_;  // of these places; null unless they are in memory
    std::vector<VectorBlock> blocks_;      // own those that hold() has read last
    size_t pending_max_ = 4096;
    bool defers_ = false, reads_ahead_ = false;
    std::vector<Estimate> guesses_;  // a heap
    double guessed_ = HUGE_VAL;      // the value of the worst of them, once they are enough
    size_t guessed_entries_ = 0;     // the first of `pending_`
};

}  // namespace grape::index::list
