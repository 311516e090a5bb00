// Frontier: the nodes that a graph search may visit next, about in the order of their estimated
// distances. Estimates are rough, so those that agree to 7 bits share a bucket, in any order. Then
// no operation has to compare or move entries.
//
// Not thread-safe: belongs to one search.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <vector>

namespace grape::index::graph {

class Frontier {
  public:
    struct Entry {
        float estimate = 0;  // from 1 to 2^30
        uint32_t node = 0;
        uint32_t next = 0;  // in its bucket, plus one
    };

    static float limited(float value) {
        value = value > 1 ? value : 1;
        return value < 0x1p30F ? value : 0x1p30F;
    }
    void clear() {
        entries_.clear();
        buckets_ = {};
        words_ = 0;
    }
    // The estimate may be any number, or NaN.
    void add(float estimate, uint32_t node) {
        estimate = limited(estimate);
        const uint32_t bucket = bucket_of(estimate);
        const uint64_t word = buckets_[bucket / 64];
        const auto is_used = static_cast<uint32_t>(word >> bucket % 64 & 1);
        entries_.push_back({estimate, node, firsts_[bucket] * is_used});
        firsts_[bucket] = static_cast<uint32_t>(entries_.size());
        buckets_[bucket / 64] = word | uint64_t{1} << bucket % 64;
        words_ |= uint64_t{1} << bucket / 64;
    }
    // Removes one of the nearest entries, if it is below the limit, and otherwise returns null. It
    // may drop others that are not. The entry is valid until add().
    const Entry* take(float limit) {
        for (const uint32_t last = bucket_of(limited(limit)); words_ != 0;) {
            const auto index = static_cast<uint32_t>(std::countr_zero(words_));
            uint64_t& word = buckets_[index];
            const uint32_t bucket = index * 64 + static_cast<uint32_t>(std::countr_zero(word));
            if (bucket > last) break;
            const Entry& entry = entries_[firsts_[bucket] - 1];
            firsts_[bucket] = entry.next;
            word &= word - (entry.next == 0 ? 1 : 0);
            words_ &= words_ - (word == 0 ? 1 : 0);
            if (entry.estimate < limit) return &entry;
        }
        return nullptr;
    }
    size_t heap_bytes() const { return entries_.capacity() * sizeof(Entry); }

  private:
    static constexpr size_t kWords = 64;

    static uint32_t bucket_of(float value) {
        return (std::bit_cast<uint32_t>(value) - std::bit_cast<uint32_t>(1.0F)) >> 16;
    }

    std::vector<Entry> entries_;
    std::array<uint32_t, kWords * 64>
        firsts_{};                            // by bucket, like Entry::next; valid if it is used
    std::array<uint64_t, kWords> buckets_{};  // a bit for each used bucket
    uint64_t words_ = 0;                      // a bit for each of these words that is not 0
};

}  // namespace grape::index::graph
