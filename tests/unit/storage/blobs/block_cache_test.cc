// Tests the cache of blocks through cold blobs.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <thread>

#include "storage/blobs/blob_disk.h"
#include "storage/blobs/disk_waits.h"
#include "tests/support/memory.h"
#include "tests/unit/storage/file_fixture.h"
#include "tests/unit/storage/store_fixture.h"

namespace grape::storage::blobs {
namespace {

class CachedBlocks : public testing::Test {
  protected:
    static constexpr size_t kCacheBytes = 400'000, kPages = 1000;

    std::shared_ptr<Blob> add(uint64_t number, const std::vector<uint8_t>& bytes) {
        const auto writer = store->create(number, BlobKind::vectors).value();
        EXPECT_TRUE(writer->append(bytes).ok());
        return store->open(writer->finish().value(), BlobKind::vectors, Placement::cold).value();
    }
    // Returns the number of reads of the file.
    uint64_t read_pages(const Blob& blob, size_t first, size_t end) const {
        const uint64_t before = store->cache_counts().misses;
        for (size_t page = first; page < end; ++page) {
            EXPECT_TRUE(blob.read(page * kBlobPageBytes, 100).ok());
        }
        return store->cache_counts().misses - before;
    }

    const TemporaryDirectory directory;
    const std::unique_ptr<BlobStore> store =
        make_disk_blob_store(directory.path() + "/files", 1, nullptr, kCacheBytes);
    const std::vector<uint8_t> content = random_bytes(kPages * kBlobPageBytes, 1);
};

TEST(BlockCache, does_not_keep_the_memory_of_blocks_that_another_thread_has_replaced) {
    constexpr size_t kBytes = 32u << 20, kBlockBytes = 32u << 10;
    BlockCache cache(kBytes);
    cache.resize(kBytes);
    const auto fill = [&](uint64_t blob) {
        for (uint64_t i = 0; i < 8 * kBytes / kBlockBytes; ++i) {
            cache.offer({blob, i / 2, 1}, BlockCache::allocate(kBlockBytes), kBlockBytes);
        }
    };
    test::MemoryWatch memory;
    fill(cache.add_blob());
    std::thread(fill, cache.add_blob()).join();
    EXPECT_GT(cache.counts().bytes, kBytes - kBytes / 10);
    EXPECT_LT(memory.stop(), kBytes + kBytes / 2);
}

TEST(DiskWaits, allow_hints_at_first_and_for_a_while_after_each_slow_read) {
    DiskWaits waits;
    const auto hints = [&waits] {
        size_t count = 0;
        while (count < 100'000 && waits.take_hint()) ++count;
        EXPECT_FALSE(waits.are_recent());
        return count;
    };
    const size_t most = hints();
    EXPECT_GE(most, 500u);
    waits.note_read(4096, 5);
    waits.note_read(1 << 20, 500);
    EXPECT_EQ(hints(), 0u);
    EXPECT_TRUE(waits.wants_time_of(0) && !waits.wants_time_of(1));
    waits.note_read(4096, 100);
    EXPECT_TRUE(waits.are_recent() && waits.wants_time_of(1));
    const size_t after_one = hints();
    EXPECT_TRUE(after_one >= 32 && after_one < most / 10) << after_one;
    for (int i = 0; i < 1000; ++i) waits.note_read(4096, 100);
    EXPECT_EQ(hints(), most);
}

TEST_F(CachedBlocks, give_the_bytes_of_their_blob_within_the_limit) {
    const std::vector<uint8_t> contents[] = {content, random_bytes(content.size(), 2)};
    const std::shared_ptr<Blob> blobs[] = {add(1, contents[0]), add(2, contents[1])};
    std::mt19937 random(1);
    for (int i = 0; i < 5000; ++i) {
        const size_t blob = random() % 2, size = random() % 3 * 5000 + 1;
        const size_t offset = random() % (i % 2 == 0 ? 5 : 300) * 13'001;
        blobs[blob]->announce(offset, size);
        const BlobView view = blobs[blob]->read(offset, size).value();
        ASSERT_TRUE(
            std::ranges::equal(view.bytes(), std::span(contents[blob]).subspan(offset, size)));
        ASSERT_LE(store->cache_counts().bytes, kCacheBytes);
    }
    EXPECT_GT(store->cache_counts().hits, 4000u);
}

TEST_F(CachedBlocks, stay_during_scans_and_leave_with_their_blob) {
    auto blob = add(1, content);
    EXPECT_EQ(read_pages(*blob, 0, 1), 2u);  // and its table page
    EXPECT_EQ(read_pages(*blob, 0, 1), 1u);
    EXPECT_EQ(read_pages(*blob, 0, 1), 0u);
    EXPECT_EQ(read_pages(*blob, 1, kPages), kPages);  // and the last table pages
    EXPECT_EQ(read_pages(*blob, 1, kPages), kPages - 1);
    EXPECT_EQ(read_pages(*blob, 0, 1), 0u);
    blob->announce(kBlobPageBytes, 100);
    for (const uint64_t reads : {1u, 0u}) EXPECT_EQ(read_pages(*blob, 1, 2), reads);
    blob.reset();
    EXPECT_EQ(store->cache_counts().bytes, 0u);
}

TEST(BlockCache, finds_exactly_the_blocks_that_it_counts) {
    BlockCache cache(40'000);
    std::mt19937 random(1);
    const auto key_of = [](uint64_t number) {
        return BlockCache::Key{1 + number % 3, number, number % 2};
    };
    const BlockCache::Key hot = key_of(1001);
    const auto offer = [&](const BlockCache::Key& key) {
        for (int i = 0; i < 2; ++i) cache.offer(key, BlockCache::allocate(1), 176);
    };
    offer(hot);
    for (int round = 0; round < 3000; ++round) {
        offer(key_of(random() % 400));
        if (round % 100 == 0) cache.resize(30'000 + random() % 60'000);
        if (round % 70 == 0) cache.remove_blob(1);
        if (round % 100 == 0) offer(hot);
        ASSERT_NE(cache.find(hot), nullptr);
        uint64_t blocks = 1;
        for (uint64_t number = 0; number < 400; ++number) {
            const bool has = cache.announce(key_of(number));
            ASSERT_FALSE(has && round % 70 == 0 && key_of(number).blob == 1);
            blocks += has ? 1 : 0;
        }
        ASSERT_EQ(cache.counts().bytes, 400 * blocks);
    }
}

TEST_F(CachedBlocks, do_not_hide_damage) {
    const auto blob = add(1, content);
    for (int i = 0; i < 2; ++i) read_pages(*blob, 0, 1);
    const std::string path = directory.path() + "/files/000001.vec";
    std::string bytes = read_bytes(path);
    for (const size_t page : {0u, 1u}) bytes[BlobLayout::page_offset(page)] ^= 1;
    write_bytes(path, bytes);
    EXPECT_EQ(blob->read(0, 1)->bytes()[0], content[0]);
    for (int i = 0; i < 3; ++i) {
        EXPECT_EQ(blob->read(kBlobPageBytes, 1).status().code(), base::Code::corrupt);
    }
    EXPECT_EQ(blob->verify().code(), base::Code::corrupt);
}

}  // namespace
}  // namespace grape::storage::blobs
