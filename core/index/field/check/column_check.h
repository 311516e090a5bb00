// ColumnCheck: answers a lookup that many rows of a segment match, for single rows and from the
// forward column. That is faster than listing the matches if only some candidates are of interest.
//
// A lookup that the cache has seen before gets no check, so its rows are listed and cached.
//
// Invariants: only rows whose current entry is in the segment can be rejected.
// Not thread-safe: belongs to one request.
#pragma once

#include "core/index/field/bitset_cache.h"
#include "core/index/field/field_segment.h"

namespace grape::index::field::check {

// A segment as one snapshot sees it.
struct SegmentUse {
    const FieldSegment* segment = nullptr;
    const RowBitset* current = nullptr;  // the rows whose entry in it is current
    uint32_t current_count = 0;
    BitsetCache* answers = nullptr;  // may be null
};

// The answer of a segment to a lookup, in the cache if there is one. The lookup must outlive it.
// Ranges rarely repeat. So the cache also keeps the rows of equal *slices* of the postings, and a
// range only lists those at its ends.
class CachedAnswer {
  public:
    CachedAnswer(const FieldSegment& segment, const FieldLookup& lookup, BitsetCache* answers);

    // Returns null if the cache lacks it.
    std::shared_ptr<const RowBitset> find() const;
    // Lists all matching rows below `high`, current or not, and adds them to the cache.
    base::Result<std::shared_ptr<const RowBitset>> list(uint32_t high) const;
    // Returns whether this was called before for the same lookup, as far as the cache remembers.
    bool note_use() const;
    // The work of list() for the postings of a range, in rows, once its slices are in the cache.
    uint64_t work_of(PartSpan postings, uint32_t high) const;

  private:
    // 0 if slices do not pay, or do not fit into the cache.
    uint64_t slice_size(uint32_t high) const;
    base::Status add_postings(PartSpan postings, RowBitset& out) const;
    base::Status add_slices(PartSpan postings, uint64_t size, RowBitset& out) const;

    const FieldSegment& segment_;
    const FieldLookup& lookup_;
    BitsetCache* answers_;
    uint64_t file_;
    std::string key_;
};

class ColumnCheck {
  public:
    // Returns nothing if listing is the better or the only way.
    static base::Result<std::optional<ColumnCheck>> make(const SegmentUse& use,
                                                         const FieldLookup& lookup);

    // Whether checking so many rows is faster than list_rejected().
    bool pays_for(uint64_t rows) const { return rows * kListedPerCheck < listing_work_; }
    base::Result<bool> rejects(uint32_t row) const;
    base::Result<RowBitset> list_rejected() const;
    // Returns nothing if that would take as long as listing them.
    base::Result<std::optional<uint64_t>> count_rejected() const;

  private:
    static constexpr uint64_t kListedPerCheck = 16;  // rows that take as long

    ColumnCheck(const SegmentUse& use, FieldLookup lookup)
        : use_(use), lookup_(std::move(lookup)) {}
    // False also if the segment has no entry of the row.
    base::Result<bool> has_match(uint32_t row) const;

    SegmentUse use_;
    FieldLookup lookup_;
    PartSpan ordinals_;     // of the keys that match
    uint64_t matches_ = 0;  // their postings
    uint64_t listing_work_ = 0;
};

}  // namespace grape::index::field::check
