// BucketSorter, compared with std::sort().
#include "core/index/bucket_sorter.h"

#include <gtest/gtest.h>

#include <random>

namespace grape::index {
namespace {

TEST(BucketSorter, sorts_numbers_of_any_spread) {
    std::mt19937_64 random(1);
    BucketSorter sorter;
    for (int round = 0; round < 3000; ++round) {
        const uint64_t least = random() >> random() % 64, shift = random() % 40;
        std::vector<uint64_t> all(random() % (round % 2 == 0 ? 6 : 300));
        for (uint64_t& each : all) each = least + (random() >> shift >> random() % 4);
        if (round % 5 == 0) all.insert(all.end(), {UINT64_MAX, 0, 0});
        std::vector<uint64_t> wanted = all;
        std::ranges::sort(wanted);
        sorter.sort(all);
        ASSERT_EQ(all, wanted) << round;
    }
}

}  // namespace
}  // namespace grape::index
