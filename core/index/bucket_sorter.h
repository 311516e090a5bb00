// BucketSorter: sorts numbers whose upper halves are spread over a range. It first moves them into
// about as many buckets as there are numbers. That leaves few of the branches on which std::sort()
// spends most of its time, because the CPU cannot predict them.
//
// Not thread-safe.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <numeric>
#include <vector>

#include "core/base/check.h"

namespace grape::index {

class BucketSorter {
  public:
    void sort(std::vector<uint64_t>& all) {
        constexpr uint32_t kInBucketMax = 32;
        GRAPE_DCHECK(all.size() <= UINT32_MAX);
        if (all.size() < 2) return;
        uint64_t least = UINT64_MAX, most = 0;
        for (const uint64_t each : all) {
            least = std::min(least, each >> 32);
            most = std::max(most, each >> 32);
        }
        const auto shift = static_cast<unsigned>(std::bit_width((most - least) / (2 * all.size())));
        const auto bucket_of = [=](uint64_t number) {
            return static_cast<size_t>(((number >> 32) - least) >> shift);
        };
        starts_.assign(bucket_of(most << 32) + 1, 0);
        uint32_t fullest = 0;
        for (const uint64_t each : all) fullest = std::max(fullest, ++starts_[bucket_of(each)]);
        std::exclusive_scan(starts_.begin(), starts_.end(), starts_.begin(), 0U);
        moved_.resize(all.size());
        for (const uint64_t each : all) moved_[starts_[bucket_of(each)]++] = each;
        all.swap(moved_);
        if (fullest > kInBucketMax) return std::sort(all.begin(), all.end());
        // The first step of each insertion has no branch, and is usually the last.
        uint64_t greatest = all[0];
        for (size_t i = 1; i < all.size(); ++i) {
            const uint64_t lower = std::min(greatest, all[i]);
            greatest = std::max(greatest, all[i]);
            size_t at = i - 1;
            for (; at != 0 && lower < all[at - 1]; --at) all[at] = all[at - 1];
            all[at] = lower;
        }
        all.back() = greatest;
    }

  private:
    std::vector<uint32_t> starts_;
    std::vector<uint64_t> moved_;
};

}  // namespace grape::index
