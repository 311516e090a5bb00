#include "core/index/field/token_postings.h"

#include <algorithm>

namespace grape::index::field {

using base::Result;
using base::Status;

// Loads the postings from `span_.begin` to the end of their block.
Status TokenPostings::load() {
    at_ = 0;
    has_weights_ = false;
    size_ = static_cast<size_t>(std::min(span_.size(), kBlockMax - span_.begin % kBlockMax));
    if (size_ == 0) return {};
    GRAPE_TRY(section_->read_postings(span_.begin, {rows_, size_}));
    // Small gaps can only descend by one overflow, which the last row would show.
    constexpr uint8_t kSmallGapBits = 24;
    const packed::BlockHead head = head_in(row_heads_, span_.begin / kBlockMax);
    span_.begin += size_;
    uint32_t unsorted = rows_[0] <= last_ || rows_[size_ - 1] < rows_[0];
    if (head.form != packed::BlockHead::kGaps || head.bits > kSmallGapBits) {
        for (size_t i = 1; i < size_; ++i) unsorted |= rows_[i] <= rows_[i - 1];
    }
    last_ = rows_[size_ - 1];
    return unsorted == 0 ? Status() : section_->damaged("the rows of a value are not ascending");
}

// A binary search without branches, which the CPU could not predict.
size_t TokenPostings::first_from(uint64_t row) const {
    if (!has_buffer() || rows_[size_ - 1] < row) return size_;
    if (rows_[at_] >= row) return at_;
    size_t first = at_;
    for (size_t count = size_ - at_; count > 1; count -= count / 2)
        first += count / 2 * static_cast<size_t>(rows_[first + count / 2 - 1] < row);
    return first;
}

Result<std::span<const uint32_t>> TokenPostings::next(uint64_t end) {
    if (!has_buffer()) GRAPE_TRY(load());
    const size_t first = std::exchange(at_, first_from(end));
    return std::span<const uint32_t>(rows_ + first, at_ - first);
}

Result<std::span<const uint32_t>> TokenPostings::weights_of(std::span<const uint32_t> rows) {
    const auto first = static_cast<size_t>(rows.data() - rows_);
    GRAPE_DCHECK(first + rows.size() <= size_);
    const std::span<uint32_t> out(weights_ + first, rows.size());
    if (!has_weights_) {
        has_weights_ = rows.size() > 1;
        GRAPE_TRY(has_weights_ ? section_->read_weights(span_.begin - size_, {weights_, size_})
                               : section_->read_weights(span_.begin - size_ + first, out));
    }
    return std::span<const uint32_t>(out);
}

Status TokenPostings::open_heads() {
    if (row_heads_.data != nullptr || !section_->header().is_packed) return {};
    const uint64_t count = blocks_for(span_.end) - first_block_;
    GRAPE_TRY(section_->read_heads(NumberPart::weights, first_block_, count, weight_heads_));
    return section_->read_heads(NumberPart::postings, first_block_, count, row_heads_);
}

Result<uint64_t> TokenPostings::block_of(uint64_t row, uint64_t block) {
    GRAPE_TRY(open_heads());
    // The step doubles until it is too long, and then halves.
    bool grows = true;
    for (uint64_t step = 1; step != 0; step = grows ? 2 * step : step / 2) {
        uint32_t first = 0;
        const bool exists = block + step < blocks_for(span_.end);
        const packed::BlockHead head =
            exists ? head_in(row_heads_, block + step) : packed::BlockHead();
        if (head.form == packed::BlockHead::kGaps) {
            first = head.base;
        } else if (exists) {
            GRAPE_TRY(section_->read_postings((block + step) * kBlockMax, {&first, 1}));
        }
        if (exists && first <= row) {
            block += step;
        } else {
            grows = false;
        }
    }
    return block;
}

Status TokenPostings::skip_to(uint32_t row) {
    while (last_ < int64_t{row} && span_.size() != 0) {
        GRAPE_ASSIGN(const uint64_t block, block_of(row, span_.begin / kBlockMax));
        span_.begin = std::max(span_.begin, block * kBlockMax);
        GRAPE_TRY(load());
    }
    at_ = first_from(row);
    return {};
}

Result<uint32_t> TokenPostings::find(uint32_t row) {
    GRAPE_TRY(skip_to(row));
    if (!has_buffer() || rows_[at_] != row) return 0;
    GRAPE_ASSIGN(const auto weights, weights_of({rows_ + at_, 1}));
    return weights[0];
}

Result<std::optional<packed::BlockHead>> TokenPostings::maxima(uint32_t first, uint64_t end) {
    if (has_buffer() ? rows_[at_] >= end : span_.size() == 0)
        return std::optional<packed::BlockHead>();
    if (!section_->header().is_packed)
        return std::optional(packed::BlockHead{.frequency_max = packed::BlockHead::kAnyFrequency});
    GRAPE_ASSIGN(uint64_t block, block_of(first, bound_block_));
    GRAPE_ASSIGN(bound_block_, block_of(end - 1, block));
    packed::BlockHead best = head_in(weight_heads_, block);
    while (++block <= bound_block_) {
        const packed::BlockHead head = head_in(weight_heads_, block);
        best.frequency_max = std::max(best.frequency_max, head.frequency_max);
        best.spacing_min = std::min(best.spacing_min, head.spacing_min);
    }
    return std::optional(best);
}

}  // namespace grape::index::field
