// TokenPostings: reads the postings of one token in a text index, in ascending order of rows. It
// can skip rows without reading their postings.
//
// Invariants: rows that do not ascend are reported as damage, so callers may rely on the order.
//
// Not thread-safe: belongs to one search. The section must outlive it.
#pragma once

#include <span>

#include "core/index/field/field_section.h"

namespace grape::index::field {

class TokenPostings {
  public:
    TokenPostings(const FieldSection& section, PartSpan span)
        : section_(&section), span_(span), bound_block_(span.begin / kBlockMax) {}

    static constexpr size_t kBlockMax = packed::kBlockNumbers;
    // Returns the next rows before `end`, up to kBlockMax. Call again until the result is empty.
    base::Result<std::span<const uint32_t>> next(uint64_t end);
    // Returns the packed TokenWeight of these rows: the result of the last call, or a part of it.
    base::Result<std::span<const uint32_t>> weights_of(std::span<const uint32_t> rows);
    // Returns the packed TokenWeight of a row, or 0 if it does not contain the token. Rows must
    // ascend from call to call.
    base::Result<uint32_t> find(uint32_t row);
    // Passes the postings before `row`.
    base::Status skip_to(uint32_t row);
    // Returns the block maxima of the rows [first, end), or nothing if they surely lack the token.
    // Ranges must ascend from call to call.
    base::Result<std::optional<packed::BlockHead>> maxima(uint32_t first, uint64_t end);

    static constexpr uint64_t kEnd = UINT64_MAX;

  private:
    bool has_buffer() const { return at_ < size_; }
    base::Status load();
    size_t first_from(uint64_t row) const;
    base::Status hold_blocks();
    // Returns the last block from `block` on that can contain the row.
    base::Result<uint64_t> block_of(uint64_t row, uint64_t block);

    const FieldSection* section_;
    PartSpan span_;         // postings that are not in the buffer yet
    uint64_t bound_block_;  // where maxima() continues
    FieldSection::HeldBlocks row_blocks_, weight_blocks_;
    // The buffer is one block. Its postings from `at_` to `size_` belong to the token, and are
    // next.
    uint32_t rows_[kBlockMax] = {}, weights_[kBlockMax] = {};
    size_t at_ = 0, size_ = 0;
    packed::BlockHead weight_head_;
    const uint8_t* weight_bytes_ = nullptr;  // null if they must be read
    bool has_weights_ = false;
    int64_t last_ = -1;  // the last row in the buffer
};

}  // namespace grape::index::field
