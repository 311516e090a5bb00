// Sequential reading of a field section: values with their postings, and rows with their ordinals.
//
// Invariants: scans read in blocks of about 64 KiB, so their memory does not grow with the section.
//
// Not thread-safe: each scan belongs to one thread.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "core/index/field/field_section.h"

namespace grape::index::field {

// Buffered reading of one part of a section that consists of numbers, such as the postings.
class NumberWindow {
  public:
    using Read = base::Status (FieldSection::*)(uint64_t first, std::span<uint32_t> out) const;

    NumberWindow(const FieldSection& section, Read read) : section_(&section), read_(read) {}
    // Returns the numbers in `span`. It also reads ahead, but not beyond `total`, which is at most
    // the length of the part. The result is valid until the next call.
    base::Result<std::span<const uint32_t>> get(PartSpan span, uint64_t total);

  private:
    const FieldSection* section_;
    Read read_;
    uint64_t first_ = 0;
    std::vector<uint32_t> numbers_;
};

// Iterates over the values with ordinals in [first, last).
class ValueScan {
  public:
    ValueScan(const FieldSection& section, uint32_t first, uint32_t last)
        : section_(&section), next_(first), last_(last) {}

    base::Result<bool> next();
    uint32_t ordinal() const { return next_ - 1; }
    std::string_view key() const { return key_; }
    PartSpan postings() const { return postings_; }

  private:
    base::Status load_block();
    base::Status load_key(PartSpan span);

    const FieldSection* section_;
    uint32_t next_, last_;
    uint32_t block_first_ = 0, block_end_ = 0;
    std::vector<uint64_t> key_offsets_, posting_offsets_;
    storage::BlobView keys_;
    PartSpan keys_span_;
    std::string_view key_;
    PartSpan postings_;
};

// Iterates over all rows of a section. Without With::ordinals, only row() and facts() may be used.
class RowScan {
  public:
    enum class With : uint8_t { facts, ordinals };
    RowScan(const FieldSection& section, With with)
        : section_(&section), with_(with), window_(section, &FieldSection::read_forward) {}

    base::Result<bool> next();
    // next_block() returns about a thousand rows at a time, and an empty block at the end. Do not
    // use it together with next().
    struct Block {
        std::span<const uint32_t> rows, facts;
    };
    base::Result<Block> next_block();
    uint32_t row() const { return rows_[at()]; }
    FieldFacts facts() const { return FieldFacts::unpack(facts_[at()]); }
    uint64_t ordinal_count() const { return offsets_[at() + 1] - offsets_[at()]; }
    // The ordinals of the current row's values, read from the file on each call if not buffered.
    base::Result<std::span<const uint32_t>> ordinals();

  private:
    size_t at() const { return next_ - 1 - block_first_; }
    base::Status load_block();

    const FieldSection* section_;
    With with_;
    NumberWindow window_;
    uint32_t next_ = 0, block_first_ = 0, block_end_ = 0;
    std::vector<uint32_t> rows_, facts_;
    std::vector<uint64_t> offsets_;
};

// Passes the rows in a range of the postings to `visit`, a few thousand at a time.
base::Status for_each_posting(const FieldSection& section, PartSpan span,
                              const FieldContent::NumbersVisit& visit);

}  // namespace grape::index::field
