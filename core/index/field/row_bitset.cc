#include "core/index/field/row_bitset.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/system/cpu.h"

namespace grape::index::field {
namespace {

// Empty blocks are skipped. Smaller ones would often be empty by chance, which costs more.
constexpr size_t kWordsOfBlock = 64;

// How many rows a word has is hard to predict, so each step writes four without a branch. `out`
// needs room for four more rows than there are. `first` is the number for the first bit.
[[gnu::always_inline]] inline uint32_t* list_words(std::span<const uint64_t> words, uint32_t first,
                                                   uint32_t* out) {
    uint32_t used[kWordsOfBlock];
    size_t size = 0;
    for (uint32_t i = 0; i < words.size(); ++i) {
        used[size] = i;
        size += words[i] != 0 ? 1 : 0;
    }
    for (const uint32_t i : std::span(used, size)) {
        uint64_t word = words[i];
        const uint32_t row = first + i * 64;
        uint32_t* const end = out + std::popcount(word);
        do {
#pragma GCC unroll 4
            for (int step = 0; step < 4; ++step, word &= word - 1)
                *out++ = row + static_cast<uint32_t>(std::countr_zero(word | uint64_t{1} << 63));
        } while (word != 0);
        out = end;
    }
    return out;
}

#if defined(__x86_64__) && !defined(__POPCNT__)
[[gnu::target("popcnt")]] uint32_t count_with_instruction(std::span<const uint64_t> words) {
    uint32_t count = 0;
#pragma GCC unroll 4
    for (const uint64_t word : words) count += static_cast<uint32_t>(__builtin_popcountll(word));
    return count;
}

[[gnu::target("popcnt,bmi")]] uint32_t* list_with_instructions(std::span<const uint64_t> words,
                                                               uint32_t first, uint32_t* out) {
    return list_words(words, first, out);
}
#endif

uint32_t* list_block(std::span<const uint64_t> words, uint32_t first, uint32_t* out) {
#if defined(__x86_64__) && !defined(__POPCNT__)
    if (base::system::cpu_has(base::system::X86::bmi))
        return list_with_instructions(words, first, out);
#endif
    return list_words(words, first, out);
}

}  // namespace

void RowBitset::set(std::span<const uint32_t> rows) {
    uint64_t* const words = words_.data();
    const uint32_t size = size_;
    for (const uint32_t row : rows) {
        if (row < size) words[row / 64] |= uint64_t{1} << row % 64;
    }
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

std::vector<uint32_t> RowBitset::list(size_t count) const {
    GRAPE_DCHECK(count == this->count());
    std::vector<uint32_t> rows(count + 4);
    uint32_t* out = rows.data();
    for (size_t first = 0; first < words_.size(); first += kWordsOfBlock) {
        const size_t end = std::min(first + kWordsOfBlock, words_.size());
        if (any_of(first, end))
            out = list_block(words().subspan(first, end - first), static_cast<uint32_t>(first * 64),
                             out);
    }
    rows.resize(count);
    return rows;
}

std::span<const uint32_t> RowBitset::list_from(uint32_t first, uint32_t end,
                                               std::vector<uint32_t>& buffer) const {
    GRAPE_DCHECK(first < end && end <= size_);
    if (buffer.size() < size_t{end - first} + 4) buffer.resize(size_t{end - first} + 4);
    uint32_t* out = buffer.data();
    const size_t last = (end - 1) / 64;
    for (size_t at = first / 64; at <= last; at += kWordsOfBlock) {
        uint64_t block[kWordsOfBlock];
        const size_t size = std::min(kWordsOfBlock, last + 1 - at);
        std::copy_n(&words_[at], size, block);
        if (at == first / 64) block[0] &= UINT64_MAX << first % 64;
        if (at + size > last) block[size - 1] &= UINT64_MAX >> (63 - (end - 1) % 64);
        out = list_block({block, size}, static_cast<uint32_t>(at * 64) - first, out);
    }
    return {buffer.data(), out};
}

uint32_t RowBitset::count() const {
#if defined(__x86_64__) && !defined(__POPCNT__)
    // Every CPU with AVX has it.
    if (base::system::cpu_has(base::system::X86::avx)) return count_with_instruction(words_);
#endif
    uint32_t count = 0;
    for (const uint64_t word : words_) count += base::bit_count(word);
    return count;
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
