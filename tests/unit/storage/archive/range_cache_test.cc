#include "storage/archive/range_cache.h"

#include <gtest/gtest.h>

#include <random>

#include "storage/archive/tier.h"
#include "tests/support/temporary_directory.h"

namespace grape::storage::archive {
namespace {

TEST(RangeCache, returns_the_true_bytes_or_nothing_within_its_limit) {
    constexpr uint64_t kLimit = 2'000'000, kObjectBytes = 1'000'000;
    const test::TemporaryDirectory directory;
    std::mt19937 random(1);
    std::string all(5 * kObjectBytes, '\0');
    for (char& each : all) each = static_cast<char>(random());
    for (const bool is_on_disk : {false, true, true}) {
        const std::unique_ptr<RangeCache> cache =
            is_on_disk ? RangeCache::open(directory.path(), kLimit).value()
                       : std::make_unique<RangeCache>(kLimit);
        int hits = 0;
        for (int step = 0; step < 1000; ++step) {
            const uint64_t object = random() % 5, size = 1 + random() % (step % 4 ? 5000 : 150'000);
            const uint64_t offset = random() % (kObjectBytes - size);
            const std::string wanted = all.substr(object * kObjectBytes + offset, size);
            std::string found(size, '\0');
            if (cache->read(object, offset, base::as_mutable_bytes(found))) {
                ASSERT_TRUE(found == wanted) << step;
                ++hits;
            } else {
                cache->add(object, offset, base::as_bytes(wanted));
            }
            if (is_on_disk) {
                ASSERT_LE(*folder_bytes(directory.file("ranges-1")), kLimit);
            }
        }
        EXPECT_TRUE(hits > 150 && hits < 500) << hits;
    }
}

}  // namespace
}  // namespace grape::storage::archive
