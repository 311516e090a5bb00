// TextTotals: the number of documents in a segment of a text index and their total length, which
// BM25 needs. Only current entries count.
//
// If all entries of a segment are current, the totals are in its header. Otherwise they are
// computed from the lengths of all rows once, and later adjusted by the rows that have changed
// since.
#pragma once

#include <map>
#include <memory>

#include "core/base/mutex.h"
#include "core/index/field/field_section.h"
#include "core/index/field/row_bitset.h"

namespace grape::index::field {

// A document is a row with at least one token.
struct TextTotals {
    uint64_t documents = 0;
    uint64_t length = 0;  // in tokens; each length counts after round_count()

    void add(uint64_t tokens);
    void remove(uint64_t tokens);
};

// The latest totals of one segment. Thread-safe.
class TextTotalsCache {
  public:
    // `current` are the rows whose entry in the section is current. Not needed if all are.
    base::Result<TextTotals> get(const FieldSection& section, const RowBitset& current)
        GRAPE_EXCLUDES(mutex_);
    // Counts the current rows in the postings of a token. Until `current` changes, long postings
    // are read only once.
    base::Result<uint64_t> count_rows(const FieldSection& section, const RowBitset& current,
                                      PartSpan postings) GRAPE_EXCLUDES(mutex_);
    size_t heap_bytes() const GRAPE_EXCLUDES(mutex_);

  private:
    struct Known {
        RowBitset rows;  // the rows that the totals include
        TextTotals totals;
    };

    mutable base::Mutex mutex_;
    std::shared_ptr<const Known> known_ GRAPE_GUARDED_BY(mutex_);
    std::map<uint64_t, uint64_t> counts_
        GRAPE_GUARDED_BY(mutex_);  // for `known_`, by first posting
};

}  // namespace grape::index::field
