// Shows why Grape never uses LevelDB's snapshots: in LevelDB 1.23, deleted keys can reappear if a
// compaction runs while a snapshot is held. Only this test may call GetSnapshot.
#include <gtest/gtest.h>
#include <leveldb/db.h>
#include <leveldb/write_batch.h>

#include <random>

#include "storage/env/recovery.h"
#include "storage/env/store_env.h"
#include "storage/stores/leveldb_store.h"
#include "tests/unit/storage/store_fixture.h"

namespace grape::storage::stores {
namespace {

constexpr int kKeys = 150'000;
constexpr int kCompactions = 100;

std::string padded_key(unsigned number) {
    std::string digits = cat(number);
    return "key" + std::string(10 - digits.size(), '0') + digits;
}

// A LevelDB database without Grape's store on top.
class Raw {
  public:
    explicit Raw(const std::string& path) {
        env_.context.directory = path;
        env_.context.database_id = test_database_id;
        EXPECT_TRUE(env::recover_append_files(env_.context, false).ok());
        leveldb::Options options;
        options.env = env_.env();
        options.info_log = env_.logger();
        options.create_if_missing = true;
        options.write_buffer_size = 1u << 20;
        options.max_file_size = 1u << 20;
        options.compression = leveldb::kNoCompression;
        leveldb::DB* db = nullptr;
        EXPECT_TRUE(leveldb::DB::Open(options, path, &db).ok());
        db_.reset(db);
    }

    // Puts keys, deletes them all, optionally while a snapshot is held, compacts everything, and
    // then repeatedly compacts small ranges. Returns the number of deleted keys that reappeared.
    int resurrected(unsigned seed, bool with_snapshot) {
        std::mt19937 random(seed);
        // With values of different lengths, some tables end between a deletion and the value that
        // it deletes.
        change_all([&](leveldb::WriteBatch& batch, const std::string& key) {
            batch.Put(key, std::string(random() % 12, 'v'));
        });
        const leveldb::Snapshot* snapshot = with_snapshot ? db_->GetSnapshot() : nullptr;
        change_all([](leveldb::WriteBatch& batch, const std::string& key) { batch.Delete(key); });
        db_->CompactRange(nullptr, nullptr);
        if (snapshot != nullptr) db_->ReleaseSnapshot(snapshot);
        for (int i = 0; i < kCompactions; ++i) {
            const std::string key = padded_key(static_cast<unsigned>(random() % kKeys)) + "x";
            EXPECT_TRUE(db_->Put({}, key, "other").ok());
            const leveldb::Slice around(key);
            db_->CompactRange(&around, &around);
        }
        return count();
    }

  private:
    void change_all(const std::function<void(leveldb::WriteBatch&, const std::string&)>& change) {
        leveldb::WriteBatch batch;
        for (unsigned i = 0; i < kKeys; ++i) {
            change(batch, padded_key(i));
            if (i % 1000 != 999) continue;
            EXPECT_TRUE(db_->Write({}, &batch).ok());
            batch.Clear();
        }
    }
    int count() {
        const std::unique_ptr<leveldb::Iterator> iterator(db_->NewIterator({}));
        int keys = 0;
        for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
            if (!iterator->key().ToString().ends_with('x')) ++keys;
        }
        return keys;
    }

    env::StoreEnv env_;
    std::unique_ptr<leveldb::DB> db_;
};

TEST(SnapshotRule, deleted_keys_come_back_under_a_snapshot_and_never_without) {
    int with = 0;
    int without = 0;
    for (unsigned seed = 1; seed <= 4 && with == 0; ++seed) {
        SCOPED_TRACE(cat("seed ", seed));
        TemporaryDirectory directory;
        with += Raw(directory.file("with")).resurrected(seed, true);
        without += Raw(directory.file("without")).resurrected(seed, false);
    }
    EXPECT_EQ(without, 0);
    EXPECT_GT(with, 0) << "this LevelDB is without the fault: good news, but the rule stays";
}

TEST(SnapshotRule, deleted_keys_stay_deleted_in_the_store_under_an_iterator) {
    TemporaryDirectory directory;
    StoreOptions options = options_for(directory.file("store"));
    options.write_buffer_bytes = 64u << 10;
    Result<OpenedStore> opened = open_leveldb_store(options);
    ASSERT_TRUE(opened.ok());
    Store& store = *opened->store;
    constexpr unsigned kCount = 20'000;
    const auto change_all = [&](bool put) {
        WriteBatch batch;
        for (unsigned i = 0; i < kCount; ++i) {
            put ? batch.put(padded_key(i), std::string(40, 'v')) : batch.remove(padded_key(i));
            if (i % 500 != 499) continue;
            ASSERT_TRUE(store.write(batch, Sync::no).ok());
            batch.clear();
        }
    };
    change_all(true);
    const std::unique_ptr<Iterator> held = store.iterate("");
    change_all(false);
    ASSERT_TRUE(store.settle().ok());
    std::mt19937 random(5);
    for (int i = 0; i < 40; ++i) {
        WriteBatch batch;
        batch.put("other" + padded_key(static_cast<unsigned>(random() % kCount)),
                  std::string(10'000, 'o'));
        ASSERT_TRUE(store.write(batch, Sync::no).ok());
        if (i % 10 == 9) {
            ASSERT_TRUE(store.settle().ok());
        }
    }
    const std::unique_ptr<Iterator> now = store.iterate("key");
    EXPECT_FALSE(now->valid());
    EXPECT_TRUE(now->status().ok());
    unsigned seen = 0;
    for (; held->valid(); held->next()) ++seen;
    EXPECT_TRUE(held->status().ok());
    EXPECT_EQ(seen, kCount);
}

}  // namespace
}  // namespace grape::storage::stores
