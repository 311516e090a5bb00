#include "core/index/field/row_bitset.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/check.h"

namespace grape::index::field {
namespace {

// Empty blocks are skipped. Smaller ones would often be empty by chance, which costs more.
constexpr size_t kWordsOfBlock = 64;

}  // namespace

void RowBitset::set(std::span<const uint32_t> rows) {
    for (const uint32_t row : rows) set(row);
}

void RowBitset::set_all() {
    std::fill(words_.begin(), words_.end(), ~uint64_t{0});
    trim();
}

void RowBitset::resize(uint32_t size) {
    size_ = size;
    words_.resize((size_t{size} + 63) / 64);
    trim();
}

void RowBitset::trim() {
    if (size_ % 64 != 0) words_.back() &= (uint64_t{1} << (size_ % 64)) - 1;
}

void RowBitset::and_with(const RowBitset& other) {
    const size_t common = std::min(words_.size(), other.words_.size());
    for (size_t i = 0; i < common; ++i) words_[i] &= other.words_[i];
    std::fill(words_.begin() + static_cast<std::ptrdiff_t>(common), words_.end(), 0);
}

void RowBitset::or_with(const RowBitset& other) {
    const size_t common = std::min(words_.size(), other.words_.size());
    for (size_t i = 0; i < common; ++i) words_[i] |= other.words_[i];
    trim();
}

void RowBitset::or_with_both(const RowBitset& a, const RowBitset& b) {
    const size_t common = std::min({words_.size(), a.words_.size(), b.words_.size()});
    for (size_t i = 0; i < common; ++i) words_[i] |= a.words_[i] & b.words_[i];
    trim();
}

void RowBitset::and_not(const RowBitset& other) {
    const size_t common = std::min(words_.size(), other.words_.size());
    for (size_t i = 0; i < common; ++i) words_[i] &= ~other.words_[i];
}

// Which words have rows, and how many, is hard to predict. So the former are collected without a
// branch, and so are the first three rows of each.
std::vector<uint32_t> RowBitset::list(size_t count) const {
    GRAPE_DCHECK(count == this->count());
    std::vector<uint32_t> rows(count + 1);
    uint32_t* out = rows.data();
    for (size_t first = 0; first < words_.size(); first += kWordsOfBlock) {
        const size_t end = std::min(first + kWordsOfBlock, words_.size());
        if (!any_of(first, end)) continue;
        uint32_t used[kWordsOfBlock];
        size_t size = 0;
        for (size_t i = first; i < end; ++i) {
            used[size] = static_cast<uint32_t>(i);
            size += words_[i] != 0 ? 1 : 0;
        }
        for (const uint32_t i : std::span(used, size)) {
            uint64_t word = words_[i];
            const auto take = [&] {
                *out = i * 64 + static_cast<uint32_t>(std::countr_zero(word | uint64_t{1} << 63));
                out += word != 0 ? 1 : 0;
                word &= word - 1;
            };
            take(), take(), take();
            while (word != 0) take();
        }
    }
    rows.pop_back();
    return rows;
}

// Adds the bits of 16 words by byte, which the compiler does with vectors.
uint32_t RowBitset::count() const {
    constexpr uint64_t kOnes = 0x0101010101010101, kPairs = 0x00FF00FF00FF00FF;
    const auto by_byte = [](uint64_t word) {
        word -= word >> 1 & 0x55 * kOnes;
        word = (word & 0x33 * kOnes) + (word >> 2 & 0x33 * kOnes);
        return (word + (word >> 4)) & 0x0F * kOnes;
    };
    size_t count = 0, i = 0;
    for (; i + kWordsOfBlock <= words_.size(); i += kWordsOfBlock) {
        if (!any_of(i, i + kWordsOfBlock)) continue;
        uint64_t pairs = 0;
        for (size_t part = 0; part < kWordsOfBlock; part += kWordsOfBlock / 4) {
            uint64_t bytes = 0;
            for (size_t k = 0; k < kWordsOfBlock / 4; ++k) bytes += by_byte(words_[i + part + k]);
            pairs += (bytes & kPairs) + (bytes >> 8 & kPairs);
        }
        count += static_cast<size_t>(pairs * 0x0001000100010001 >> 48);
    }
    for (; i < words_.size(); ++i) count += base::bit_count(words_[i]);
    return static_cast<uint32_t>(count);
}

bool RowBitset::any() const {
    for (size_t first = 0; first < words_.size(); first += kWordsOfBlock) {
        if (any_of(first, std::min(first + kWordsOfBlock, words_.size()))) return true;
    }
    return false;
}

uint32_t RowBitset::next(uint32_t from) const {
    if (from >= size_) return size_;
    size_t i = from / 64;
    uint64_t word = words_[i] & (~uint64_t{0} << (from % 64));
    while (word == 0) {
        if (++i == words_.size()) return size_;
        word = words_[i];
    }
    return static_cast<uint32_t>(i * 64 + static_cast<size_t>(std::countr_zero(word)));
}

}  // namespace grape::index::field
