// Tests that the cache of blocks gets the idle part of a budget, and never more.
#include <gtest/gtest.h>

#include <deque>
#include <random>
#include <thread>

#include "core/engine/snapshot/services.h"
#include "storage/blobs/blob_store.h"
#include "tests/unit/storage/store_fixture.h"

namespace grape::engine::snapshot {
namespace {

TEST(CacheLoan, the_cache_and_the_reservations_share_one_limit) {
    constexpr uint64_t kOwn = 100'000, kPart = 1'000'000, kPages = 1000, kPage = 4096;
    const storage::TemporaryDirectory directory;
    Services services;
    services.sizes.cache_bytes = kOwn;
    services.sizes.lent_bytes_max = 2 * kPart;
    services.request_memory.set_bytes_max(kPart);
    services.build_memory.set_bytes_max(kPart);
    services.blobs = storage::blobs::make_disk_blob_store(directory.path() + "/files", 1);
    services.lend_to_cache();
    const auto writer = services.blobs->create(1, storage::BlobKind::vectors).value();
    ASSERT_TRUE(writer->append(std::vector<uint8_t>(kPages * kPage)).ok());
    const auto blob =
        services.blobs
            ->open(writer->finish().value(), storage::BlobKind::vectors, storage::Placement::cold)
            .value();
    const auto filled = [&] {
        for (uint64_t i = 0; i < 2 * kPages; ++i) EXPECT_TRUE(blob->read(i / 2 * kPage, 1).ok());
        return services.blobs->cache_counts().bytes;
    };
    const auto reserve = [&](base::MemoryBudget& budget, uint32_t seed) {
        std::mt19937 random(seed);
        std::deque<base::MemoryHold> holds;
        for (int i = 0; i < 100; ++i) {
            if (!holds.emplace_back(budget).grow(random() % kPart >> random() % 8, "").ok()) {
                holds.resize(random() % holds.size());
            }
            EXPECT_LE(services.blobs->cache_counts().bytes + budget.used(), kOwn + 2 * kPart);
            EXPECT_LE(filled() + budget.used(), kOwn + 2 * kPart);
        }
    };
    EXPECT_GT(filled(), 2 * kPart - kOwn);
    std::thread other([&] { reserve(services.build_memory, 1); });
    reserve(services.request_memory, 2);
    other.join();
    EXPECT_GT(filled(), 2 * kPart - kOwn);
    base::MemoryHold request(services.request_memory), build(services.build_memory);
    ASSERT_TRUE(request.grow(kPart, "").ok() && build.grow(kPart, "").ok());
    EXPECT_LE(filled(), kOwn);
}

}  // namespace
}  // namespace grape::engine::snapshot
