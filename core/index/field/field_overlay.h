// FieldOverlay: a payload index in memory whose entries can be replaced. Unlike a
// FieldMemorySegment, it finds keys without a scan, and has no outdated entries. A commit with many
// filters keeps the rows that it has changed in one. Not thread-safe.
#pragma once

#include <map>
#include <unordered_map>

#include "core/index/field/field_lookup.h"
#include "core/index/field/row_bitset.h"

namespace grape::index::field {

class FieldOverlay {
  public:
    // Replaces the entry of the row, if it has one.
    void put(uint32_t row, const FieldFacts& facts, const KeyList& keys);
    void erase(uint32_t row);
    // Adds the matching rows to `out`, which must be large enough for all rows.
    void find(const FieldLookup& lookup, RowBitset& out) const;
    // An estimate.
    uint64_t heap_bytes() const { return heap_bytes_; }

  private:
    class Search;
    using Rows = std::map<uint32_t, uint64_t>;  // the words of a RowBitset that are not zero

    std::unordered_map<uint32_t, FieldValues> entries_;  // by row
    std::map<std::string, Rows, std::less<>> by_key_;
    std::map<uint32_t, Rows> by_facts_;  // see FieldFacts::pack()
    uint64_t heap_bytes_ = 0;
};

}  // namespace grape::index::field
