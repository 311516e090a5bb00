// Injects an error into the n-th modifying file operation, for many values of n. Acknowledged
// batches must survive, the failed batch must be applied completely or not at all, and the store
// must refuse all later writes. After a shortage, it must go on instead.
#include <gtest/gtest.h>

#include <filesystem>

#include "storage/key_format.h"
#include "storage/stores/leveldb_store.h"
#include "tests/unit/storage/store_fixture.h"

namespace grape::storage {
namespace {

constexpr int kBatches = 60;

// Small buffers make the store switch logs and write tables within a few hundred operations.
stores::StoreOptions small_options(const std::string& directory) {
    stores::StoreOptions options = options_for(directory);
    options.write_buffer_bytes = 64u << 10;
    return options;
}

struct Outcome {
    int acknowledged = 0;
    bool failed = false;
};

void expect_stopped(Store& store, const Workload& workload, int acknowledged) {
    EXPECT_FALSE(store.health().ok());
    const Status again = store.write(workload.batch(acknowledged + 1), Sync::yes);
    EXPECT_EQ(again.code(), Code::readonly) << again.to_string();
    EXPECT_NE(again.message().find(store.health().message()), std::string::npos);
    EXPECT_EQ(store.sync().code(), Code::readonly);
    EXPECT_EQ(store.settle().code(), Code::readonly);
    const Result<int> readable = workload.check(store);
    ASSERT_TRUE(readable.ok()) << readable.status().to_string();
    EXPECT_EQ(readable.value(), acknowledged);
}

Outcome run(const std::string& directory, const Workload& workload, base::FileFaults& faults) {
    Outcome outcome;
    Result<stores::OpenedStore> opened =
        stores::open_leveldb_store(small_options(directory), &faults);
    if (!opened.ok()) return {0, true};
    for (int i = 1; i <= kBatches && !outcome.failed; ++i) {
        const Status status = opened->store->write(workload.batch(i), Sync::yes);
        outcome.failed = !status.ok();
        if (status.ok()) outcome.acknowledged = i;
        // Code::readonly means that a compaction had failed before, so this write never started.
        if (outcome.failed && status.code() != Code::readonly) {
            EXPECT_EQ(status.code(), Code::unknown_outcome) << status.to_string();
        }
        if (i == kBatches / 2 && !outcome.failed) outcome.failed = !opened->store->settle().ok();
    }
    if (outcome.failed) expect_stopped(*opened->store, workload, outcome.acknowledged);
    return outcome;
}

void fail_every_operation(bool forever) {
    const Workload workload{.keys_per_batch = 4, .value_bytes = 1500};
    int hits = 0;
    for (uint64_t n = 1;; n += n < 40 ? 1 : 5) {
        SCOPED_TRACE(cat("operation ", n, forever ? " and all later ones" : ""));
        TemporaryDirectory directory;
        NthFault faults(n, forever);
        const Outcome outcome = run(directory.file("store"), workload, faults);
        if (!faults.hit()) break;
        ++hits;
        Result<stores::OpenedStore> again =
            stores::open_leveldb_store(small_options(directory.file("store")));
        ASSERT_TRUE(again.ok()) << again.status().to_string();
        const Result<int> found = workload.check(*again->store);
        ASSERT_TRUE(found.ok()) << found.status().to_string();
        ASSERT_GE(found.value(), outcome.acknowledged);
        ASSERT_LE(found.value(), outcome.acknowledged + 1);
        ASSERT_TRUE(again->store->write(workload.batch(found.value() + 1), Sync::yes).ok());
        if (testing::Test::HasFailure()) return;
    }
    EXPECT_GT(hits, 50);
}

TEST(StoreFaults, acknowledged_batches_survive_any_one_failure) {
    fail_every_operation(false);
}

TEST(StoreFaults, acknowledged_batches_survive_a_disk_that_stays_broken) {
    fail_every_operation(true);
}

// Space or descriptors end after a number of operations.
class Shortage final : public base::FileFaults {
  public:
    int before(base::FileOperation operation, const std::string&, size_t* bytes) override {
        using enum base::FileOperation;
        const int failure = error;
        const bool needs_descriptor =
            operation == open || operation == list || operation == sync_directory;
        const bool needs =
            operation == create || (failure == EMFILE ? needs_descriptor : operation == write);
        if (failure == 0 || !needs || left-- > 0) return 0;
        if (operation == write && left % 2 == 0) *bytes /= 2;
        return failure;
    }
    std::atomic<int> error{0}, left{0};
};

TEST(DiskReserve, has_room_to_remove_the_keys_of_an_unfinished_commit) {
    constexpr uint64_t kKeys = 20'000, kKeyBytes = 200;
    TemporaryDirectory directory;
    stores::StoreOptions options = small_options(directory.file("store"));
    options.reserve = directory.file("RESERVE");
    const auto store = std::move(stores::open_leveldb_store(options, nullptr)->store);
    WriteBatch batch;
    batch.adds_data = true;
    batch.put(undo_key(), "");
    for (uint64_t i = 1; i <= kKeys; ++i) {
        batch.put(std::string(kKeyBytes, 'k') + std::to_string(i), "");
        if (i % 100 != 0) continue;
        ASSERT_TRUE(store->write(batch, Sync::no).ok());
        batch.clear();
    }
    EXPECT_GT(std::filesystem::file_size(directory.file("RESERVE")), 2 * kKeys * kKeyBytes);
    batch.remove(undo_key());
    ASSERT_TRUE(store->write(batch, Sync::no).ok() && store->settle().ok());
    EXPECT_LT(std::filesystem::file_size(directory.file("RESERVE")), kKeys * kKeyBytes / 4);
}

void run_shortages(unsigned seed, int& refusals) {
    std::mt19937 dice(seed);
    TemporaryDirectory directory;
    const Workload workload{.keys_per_batch = 1 + static_cast<int>(dice() % 30),
                            .value_bytes = 1500};
    Shortage faults;
    stores::StoreOptions options = small_options(directory.file("store"));
    options.reserve = directory.file("RESERVE");
    auto store = std::move(stores::open_leveldb_store(options, &faults)->store);
    options.must_exist = true;
    int written = 0;
    for (int round = 0; round < 8; ++round) {
        std::unique_ptr<Iterator> old = store->iterate("key-");
        int old_keys = written * workload.keys_per_batch;
        faults.left = static_cast<int>(dice() % 25);
        faults.error = dice() % 2 == 0 ? ENOSPC : EMFILE;
        for (int i = 0; i < 12; ++i) {
            WriteBatch batch = workload.batch(written + 1);
            batch.adds_data = dice() % 2 == 0;
            const Status status = store->write(batch, dice() % 4 == 0 ? Sync::yes : Sync::no);
            ASSERT_TRUE(status.ok() || status.is_shortage()) << status.to_string();
            ++(status.ok() ? written : refusals);
            if (dice() % 6 == 0) faults.left = static_cast<int>(dice() % 25);
        }
        ASSERT_TRUE(store->sync().ok());
        if (faults.error == ENOSPC && dice() % 2 == 0) {
            old.reset();
            store.reset();
            Result<stores::OpenedStore> again = stores::open_leveldb_store(options, &faults);
            ASSERT_TRUE(again.ok()) << again.status().to_string();
            store = std::move(again->store);
            ASSERT_EQ(workload.check(*store).value(), written);
        }
        faults.error = 0;
        // A compaction may be just about to report its failure.
        ASSERT_TRUE(store->settle().ok() || store->settle().ok());
        ASSERT_EQ(workload.check(*store).value(), written);
        for (; old != nullptr && old->valid(); old->next()) --old_keys;
        ASSERT_TRUE(old == nullptr || old_keys == 0) << old->status().to_string();
    }
}

TEST(StoreFaults, shortages_come_and_go_and_refused_batches_are_absent) {
    int refusals = 0;
    for (unsigned seed = 0; seed < 12 && !HasFailure(); ++seed) {
        SCOPED_TRACE(cat("seed ", seed));
        run_shortages(seed, refusals);
    }
    EXPECT_GT(refusals, 100);
}

TEST(StoreFaults, a_sync_without_space_is_more_than_a_shortage) {
    struct : base::FileFaults {
        int before(base::FileOperation operation, const std::string&, size_t*) override {
            return operation == base::FileOperation::sync && is_armed.exchange(false) ? ENOSPC : 0;
        }
        std::atomic<bool> is_armed{false};
    } faults;
    TemporaryDirectory directory;
    Result<stores::OpenedStore> opened = open_at(directory.file("store"), &faults);
    faults.is_armed = true;
    EXPECT_EQ(opened->store->write(Workload().batch(1), Sync::yes).code(), Code::unknown_outcome);
    expect_stopped(*opened->store, {}, 0);
}

// Fails every read while `broken` is true.
class ReadFault final : public base::FileFaults {
  public:
    int before(base::FileOperation operation, const std::string&, size_t*) override {
        return broken && operation == base::FileOperation::read ? EIO : 0;
    }
    std::atomic<bool> broken{false};
};

TEST(StoreFaults, a_read_that_fails_is_an_error_and_no_missing_key) {
    TemporaryDirectory directory;
    const Workload workload{.keys_per_batch = 20, .value_bytes = 500};
    {
        Result<stores::OpenedStore> opened = open_at(directory.file("store"));
        ASSERT_TRUE(opened.ok());
        for (int i = 1; i <= 40; ++i) {
            ASSERT_TRUE(opened->store->write(workload.batch(i), Sync::no).ok());
        }
        ASSERT_TRUE(opened->store->settle().ok());
    }
    ReadFault faults;
    stores::StoreOptions options = options_for(directory.file("store"));
    options.block_cache_bytes = 0;
    Result<stores::OpenedStore> opened = stores::open_leveldb_store(options, &faults);
    ASSERT_TRUE(opened.ok());
    ASSERT_EQ(workload.check(*opened->store).value(), 40);
    faults.broken = true;
    EXPECT_EQ(opened->store->get(workload.key(3, 3)).status().code(), Code::io);
    const std::unique_ptr<Iterator> iterator = opened->store->iterate("");
    while (iterator->valid()) iterator->next();
    EXPECT_EQ(iterator->status().code(), Code::io);
    EXPECT_TRUE(opened->store->health().ok());  // a failed read does not stop the store
    faults.broken = false;
    EXPECT_EQ(workload.check(*opened->store).value(), 40);
}

}  // namespace
}  // namespace grape::storage
