// FieldSource: the common interface of the segments of a payload index, in files (field_segment.h)
// and in memory (field_memory_segment.h).
//
// Invariants: updating or deleting a row does not change its existing entries, so results can
// contain outdated ones, and an in-memory segment can return a row several times. An entry is
// current in a snapshot if the row is alive there and its payload was written in a version that the
// interval of the entry contains. The caller must test this (docs/design/0006).
//
// Thread-safe: all functions only read.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/index/field/field_lookup.h"
#include "core/index/field/row_bitset.h"
#include "core/index/field/uuid_spellings.h"

namespace grape::index::field {

// Estimated number of matching entries. The exact number lies between `min` and `max`.
struct FieldEstimate {
    uint64_t min = 0, expected = 0, max = 0;
};

// Receives rows with a matching entry, unsorted and possibly repeated. `interval` is the version
// interval of all these entries.
using EntrySink = std::function<void(std::span<const uint32_t> rows, VersionInterval interval)>;
// Returns true if the entry is to be included.
using EntryTest = std::function<bool(uint32_t row, VersionInterval interval)>;
using KeyCount = std::function<base::Status(std::string_view key, uint64_t count)>;

// Iterates over values in sorted order. A value with many rows takes several steps.
class FieldCursor {
  public:
    virtual ~FieldCursor() = default;
    // Returns false at the end. key() and rows() are valid until the next call.
    virtual base::Result<bool> next() = 0;
    virtual std::string_view key() const = 0;
    virtual std::span<const uint32_t> rows() const = 0;
    virtual VersionInterval interval() const = 0;
};

class FieldSegment;
class FieldMemoryView;

class FieldSource {
  public:
    virtual ~FieldSource() = default;
    virtual FieldKind kind() const = 0;
    virtual uint64_t entry_count() const = 0;
    virtual size_t heap_bytes() const = 0;
    // For keywords: includes the spellings of all keys that are UUIDs.
    virtual UuidSpellings uuid_spellings() const = 0;
    // One of these returns the object itself, the other null.
    virtual const FieldSegment* as_segment() const { return nullptr; }
    virtual const FieldMemoryView* as_memory() const { return nullptr; }

    // Fast: a segment in a file reads no postings for this.
    virtual base::Result<FieldEstimate> estimate(const FieldLookup& lookup) const = 0;
    virtual base::Status find(const FieldLookup& lookup, const EntrySink& sink) const = 0;
    // Reads the entry of `row` that covers `version`. Returns false if there is none.
    virtual base::Result<bool> read(uint32_t row, uint64_t version, FieldValues& out) const = 0;
    // Visits the values in sorted order, each with the number of its entries that pass `test`.
    // Ends if `visit` returns an error. Values without such an entry are skipped. An empty `test`
    // accepts all entries; a segment in a file then reads no postings.
    virtual base::Status count_values(const EntryTest& test, const KeyCount& visit) const = 0;
    // Returns a cursor over the values in ascending order, starting with the first value >= `from`.
    // With `descending`, the order is reversed and starts with the last value <= `from`. Without
    // `from`, the cursor visits all values.
    virtual base::Result<std::unique_ptr<FieldCursor>> ordered(
        bool descending, std::optional<std::string> from) const = 0;
};

}  // namespace grape::index::field
