// Frontier: the nodes that a graph search may visit next, about in the order of their estimated
// distances. A search visits few of them, so they stay in the *batches* in which they were
// estimated, and only the nearest of each batch is ranked. Estimates are rough, so those that agree
// to 7 bits share a bucket, in any order. Then no operation has to compare or move batches.
// A node is known by its *turn*, its place among all that the search has met.
//
// Not thread-safe: belongs to one search.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <vector>

#include "core/base/check.h"
#include "core/base/system/four_floats.h"
#include "core/index/graph/graph_blocks.h"

namespace grape::index::graph {

class Frontier {
  public:
    static constexpr uint32_t batch_size = 32;
    struct Entry {
        float estimate = 0;  // from limited(), but for its last five bits
        uint32_t turn = kNoNode;
    };

    // At least 1, and less than 2^30.
    static float limited(float value) { return value > 1 ? std::min(value, kMost) : 1; }
    void clear() {
        size_ = 0;
        buckets_ = {};
        words_ = 0;
    }
    // `estimates` has `batch_size` numbers, which may be NaN. The first `count` are those of the
    // turns from `first` on.
    void add(const float* estimates, uint32_t first, size_t count) {
        using base::system::higher, base::system::lower;
        static constexpr auto kFloors = [] {
            std::array<float, size_t{2} * batch_size> floors{};
            std::fill(floors.begin() + batch_size, floors.end(), HUGE_VALF);
            return floors;
        }();
        GRAPE_DCHECK(count != 0 && count <= batch_size);
        if (size_ == batches_.size()) batches_.resize(2 * batches_.size() + 16);
        Batch& batch = batches_[size_];
        batch.first = first;
#pragma GCC unroll 8
        for (uint32_t i = 0; i < batch_size; i += 4) {
            Floats four, floors;
            std::memcpy(&four, estimates + i, sizeof(four));
            std::memcpy(&floors, &kFloors[batch_size - count + i], sizeof(floors));
            four = lower(higher(four, Floats{} + 1), Floats{} + kMost);
            const Words keys =
                (std::bit_cast<Words>(four) & ~(batch_size - 1)) | (Words{0, 1, 2, 3} + i);
            batch.keys[i / 4] = higher(std::bit_cast<Floats>(keys), floors);
        }
        rank(size_++, HUGE_VALF);
    }
    // Removes one of the nearest entries, if it is below the limit, and otherwise returns one
    // without a turn. It may drop others that are not below it.
    Entry take(float limit) {
        for (const uint32_t last = bucket_of(limited(limit)); words_ != 0;) {
            const auto index = static_cast<uint32_t>(std::countr_zero(words_));
            uint64_t& word = buckets_[index];
            const uint32_t bucket = index * 64 + static_cast<uint32_t>(std::countr_zero(word));
            if (bucket > last) break;
            const uint32_t number = firsts_[bucket] - 1;
            Batch& batch = batches_[number];
            firsts_[bucket] = batch.next;
            word &= word - (batch.next == 0 ? 1 : 0);
            words_ &= words_ - (word == 0 ? 1 : 0);
            const float estimate = batch.least;
            if (estimate >= limit) continue;
            const uint32_t place = std::bit_cast<uint32_t>(estimate) % batch_size;
            Floats& four = batch.keys[place / 4];  // rank() would wait longer for a single number
            four = base::system::higher(four, kTaken[place % 4]);
            rank(number, limit);
            return {estimate, batch.first + place};
        }
        return {};
    }
    size_t heap_bytes() const {
        return batches_.capacity() * sizeof(Batch);
    }

  private:
    static constexpr size_t kWords = 64;
    static constexpr float kMost = 0x1.fp29F;
    using Floats = base::system::FourFloats;
    using Words = base::system::FourWords;
    static constexpr Floats kTaken[] = {
        {HUGE_VALF}, {0, HUGE_VALF}, {0, 0, HUGE_VALF}, {0, 0, 0, HUGE_VALF}};
    struct Batch {
        Floats keys[batch_size / 4];  // estimates that end in their places; infinite once taken
        uint32_t first;
        float least;
        uint32_t next;  // in its bucket, plus one
    };

    static uint32_t bucket_of(float value) {
        return (std::bit_cast<uint32_t>(value) - std::bit_cast<uint32_t>(1.0F)) >> 16;
    }
    // Puts a batch into the bucket of its nearest node, if that is below the limit.
    [[gnu::always_inline]] void rank(uint32_t number, float limit) {
        using base::system::lower;
        Batch& batch = batches_[number];
        const Floats* const keys = batch.keys;
        batch.least =
            base::system::lowest(lower(lower(lower(keys[0], keys[1]), lower(keys[2], keys[3])),
                                       lower(lower(keys[4], keys[5]), lower(keys[6], keys[7]))));
        if (batch.least >= limit) return;
        const uint32_t bucket = bucket_of(batch.least);
        const uint64_t word = buckets_[bucket / 64];
        batch.next = firsts_[bucket] * static_cast<uint32_t>(word >> bucket % 64 & 1);
        firsts_[bucket] = number + 1;
        buckets_[bucket / 64] = word | uint64_t{1} << bucket % 64;
        words_ |= uint64_t{1} << bucket / 64;
    }

    std::vector<Batch> batches_;
    uint32_t size_ = 0;  // of those in use
    std::array<uint32_t, kWords * 64>
        firsts_{};                            // by bucket, like Batch::next; valid if it is used
    std::array<uint64_t, kWords> buckets_{};  // a bit for each used bucket
    uint64_t words_ = 0;                      // a bit for each of these words that is not 0
};

}  // namespace grape::index::graph
