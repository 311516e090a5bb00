// RowBitset: an uncompressed set of rows with one bit for each row. Filters are evaluated with it.
//
// Invariants: rows at or beyond size() are never in the set, and adding one does nothing. So row
// numbers from a damaged file need no check.
//
// Not thread-safe while it is modified; otherwise any thread may read it.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace grape::index::field {

class RowBitset {
  public:
    RowBitset() = default;
    explicit RowBitset(uint32_t size) : size_(size), words_((size_t{size} + 63) / 64) {}

    uint32_t size() const { return size_; }
    bool test(uint32_t row) const {
        return row < size_ && (words_[row / 64] >> (row % 64) & 1) != 0;
    }
    void set(uint32_t row) {
        if (row < size_) words_[row / 64] |= uint64_t{1} << (row % 64);
    }
    void clear(uint32_t row) {
        if (row < size_) words_[row / 64] &= ~(uint64_t{1} << (row % 64));
    }
    void set(std::span<const uint32_t> rows);
    void set_all();
    // Changes size(). Rows that this adds are not in the set.
    void resize(uint32_t size);

    // The sets may differ in size. Rows beyond the size of `other` are not in it, and the size of
    // this set does not change.
    void and_with(const RowBitset& other);
    void or_with(const RowBitset& other);
    void or_with_both(const RowBitset& a, const RowBitset& b);  // adds the rows that are in both
    void and_not(const RowBitset& other);

    uint32_t count() const;
    bool any() const;
    // Returns the first row in the set that is not less than `from`, or size() if there is none.
    uint32_t next(uint32_t from) const;
    // Returns the rows in ascending order. `count` must be count().
    std::vector<uint32_t> list(size_t count) const;
    // Returns those in [first, end), minus `first`, in a part of `buffer`.
    std::span<const uint32_t> list_from(uint32_t first, uint32_t end,
                                        std::vector<uint32_t>& buffer) const;

    template <typename Visit>
    void for_each(Visit&& visit) const {
        for (size_t first = 0; first < words_.size(); first += kWordsAtOnce) {
            const size_t end = std::min(first + kWordsAtOnce, words_.size());
            if (!any_of(first, end)) continue;
            for (size_t i = first; i < end; ++i) {
                for (uint64_t word = words_[i]; word != 0; word &= word - 1) {
                    visit(static_cast<uint32_t>(i * 64 +
                                                static_cast<size_t>(std::countr_zero(word))));
                }
            }
        }
    }
    // Each word holds 64 rows. The lowest bit is the first row.
    std::span<const uint64_t> words() const { return words_; }
    // Replaces 64 rows at once. Bits for rows beyond size() must be zero.
    void set_word(size_t index, uint64_t rows) { words_[index] = rows; }
    size_t heap_bytes() const { return words_.capacity() * sizeof(uint64_t); }
    bool operator==(const RowBitset& other) const = default;

  private:
    // Filters often match few rows, so empty words are skipped in groups.
    static constexpr size_t kWordsAtOnce = 8;

    bool any_of(size_t first, size_t end) const {
        uint64_t found = 0;
        for (size_t i = first; i < end; ++i) found |= words_[i];
        return found != 0;
    }
    // Clears the bits beyond size() in the last word.
    void trim();

    uint32_t size_ = 0;
    std::vector<uint64_t> words_;
};

}  // namespace grape::index::field
