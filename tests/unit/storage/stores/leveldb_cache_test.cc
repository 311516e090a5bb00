#include <gtest/gtest.h>
#include <leveldb/cache.h>

#include <memory>
#include <string>

namespace grape::storage::stores {
namespace {

void count_deletion(const leveldb::Slice&, void* deletions) {
    ++*static_cast<int*>(deletions);
}

TEST(Cache, deletes_a_replaced_or_erased_value_after_its_last_handle) {
    const std::unique_ptr<leveldb::Cache> cache(leveldb::NewLRUCache(1000));
    int first = 0, second = 0;
    leveldb::Cache::Handle* const held = cache->Insert("key", &first, 1, count_deletion);
    cache->Release(cache->Insert("key", &second, 1, count_deletion));
    leveldb::Cache::Handle* const found = cache->Lookup("key");
    cache->Erase("key");
    EXPECT_EQ(cache->Lookup("key"), nullptr);
    EXPECT_EQ(cache->Value(found), &second);
    EXPECT_EQ(first + second, 0);
    cache->Release(held);
    cache->Release(found);
    EXPECT_EQ(first, 1);
    EXPECT_EQ(second, 1);
}

TEST(Cache, keeps_recent_and_held_values_within_its_capacity) {
    int held_deletions = 0, deletions = 0;
    {
        const std::unique_ptr<leveldb::Cache> cache(leveldb::NewLRUCache(160));
        leveldb::Cache::Handle* const held =
            cache->Insert("held", &held_deletions, 1, count_deletion);
        cache->Release(cache->Insert("recent", &deletions, 1, count_deletion));
        for (int i = 0; i < 1000; ++i) {
            cache->Release(cache->Insert(std::to_string(i), &deletions, 1, count_deletion));
            leveldb::Cache::Handle* const recent = cache->Lookup("recent");
            ASSERT_NE(recent, nullptr);
            cache->Release(recent);
        }
        EXPECT_EQ(cache->TotalCharge(), 160u);
        EXPECT_EQ(held_deletions, 0);
        cache->Release(held);
    }
    EXPECT_EQ(held_deletions + deletions, 1002);
}

}  // namespace
}  // namespace grape::storage::stores
