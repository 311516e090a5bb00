// FieldSegment: one segment of a payload index, stored in a section of a blob file. It has an entry
// for each row whose payload was written in an interval of versions of the shard.
//
// Invariants: only the header and at most 128 keys are kept on the heap. Everything else is read
// from the file when it is needed.
//
// Thread-safe: immutable, except for the mark of damage and a cache with a lock of its own.
#pragma once

#include "core/index/field/field_memory_segment.h"
#include "core/index/field/field_section.h"
#include "core/index/field/text_totals.h"

namespace grape::index::field {

class FieldSegment final : public FieldSource {
  public:
    // Returns Code::corrupt if the section is damaged, is of another type or does not have the
    // length given by `location`. `id` is the number that the caller uses for this segment.
    static base::Result<std::shared_ptr<FieldSegment>> open(std::shared_ptr<storage::Blob> blob,
                                                            FieldLocation location,
                                                            const FieldType& type, uint64_t id);

    uint64_t id() const { return id_; }
    VersionInterval interval() const { return section_.header().interval; }
    const FieldHeader& header() const { return section_.header(); }
    const FieldSection& section() const { return section_; }

    const FieldSegment* as_segment() const override { return this; }
    FieldKind kind() const override { return section_.header().kind; }
    uint64_t entry_count() const override { return section_.header().rows; }
    UuidSpellings uuid_spellings() const override { return header().uuid_spellings; }
    size_t heap_bytes() const override { return section_.heap_bytes() + totals_.heap_bytes(); }
    base::Result<FieldEstimate> estimate(const FieldLookup& lookup) const override;
    base::Status find(const FieldLookup& lookup, const EntrySink& sink) const override;
    base::Result<bool> read(uint32_t row, uint64_t version, FieldValues& out) const override;
    base::Status count_values(const EntryTest& test, const KeyCount& visit) const override;
    base::Result<std::unique_ptr<FieldCursor>> ordered(
        bool descending, std::optional<std::string> from) const override;

    // Adds the matching rows to `out`. The result never changes, so it can be cached.
    base::Status find(const FieldLookup& lookup, RowBitset& out) const;
    // Returns false if it expects `limit` rows or more. Otherwise it does what find() does.
    // It searches for listed keys only once.
    base::Result<bool> find_if_few(const FieldLookup& lookup, uint64_t limit,
                                   const EntrySink& sink) const;
    // A faster count_values() for some rows, which must all have an entry.
    base::Status count_values_of(const RowBitset& rows, const KeyCount& visit) const;
    // Only for text. `current` are the rows whose entry in this segment is current.
    base::Result<TextTotals> text_totals(const RowBitset& current) const {
        return totals_.get(section_, current);
    }
    base::Result<uint64_t> count_current(const RowBitset& current, PartSpan postings) const {
        return totals_.count_rows(section_, current, postings);
    }
    // Reads the whole segment and checks what normal reads do not: the sort orders, the counts, and
    // that postings and forward column agree.
    base::Status verify() const;

  private:
    FieldSegment(FieldSection section, uint64_t id) : section_(std::move(section)), id_(id) {}

    const FieldSection section_;
    const uint64_t id_;
    mutable TextTotalsCache totals_;
};

// Writes the first `length` entries of an in-memory segment to a file, without those that fail
// `test`. If a row has several entries left, the last one is kept. Needs memory in proportion to
// the number of values.
base::Result<FieldLocation> write_field_segment(storage::BlobWriter& out, VersionInterval interval,
                                                const FieldMemorySegment& memory, uint32_t length,
                                                const EntryTest& test);

// Merges segments, and an in-memory segment unless `memory` is null, into one segment. Only entries
// that pass `test` are kept. If several inputs have such an entry for the same row, the last input
// wins; `memory` comes after all of `segments`.
//
// Needs 4 bytes of memory for each distinct value of the inputs and of the result, 1 bit for each
// row of each input, and a sorted copy of the in-memory segment.
base::Result<FieldLocation> merge_field_segments(
    storage::BlobWriter& out, VersionInterval interval, const FieldType& type,
    std::span<const std::shared_ptr<const FieldSegment>> segments, const FieldMemoryView* memory,
    const EntryTest& test);

}  // namespace grape::index::field
