// Makes single memory allocations fail in the store, including inside LevelDB. The store must not
// hang or abort, and every acknowledged batch must survive.
#include "core/base/nomem.h"

#include <latch>
#include <thread>

#include "storage/stores/leveldb_store.h"
#include "tests/support/failing_memory.h"
#include "tests/unit/storage/store_fixture.h"

namespace grape::storage {
namespace {

using test::FailingMemory;

constexpr int kBatches = 60;

// Small buffers make the store switch logs and write tables.
stores::StoreOptions small_options(const std::string& directory) {
    stores::StoreOptions options = options_for(directory);
    options.write_buffer_bytes = 64u << 10;
    return options;
}

// Returns the number of acknowledged batches.
int write_batches(const stores::StoreOptions& options, const std::vector<WriteBatch>& batches) {
    int acknowledged = 0;
    static_cast<void>(base::catch_nomem([&]() -> Status {
        GRAPE_ASSIGN(const stores::OpenedStore opened, stores::open_leveldb_store(options));
        for (const WriteBatch& batch : batches) {
            const Status written = opened.store->write(batch, Sync::yes);
            if (!written.ok()) return written;
            ++acknowledged;
            if (acknowledged % 16 == 0) GRAPE_TRY(opened.store->get("last").status());
        }
        return opened.store->settle();
    }));
    return acknowledged;
}

TEST(StoreNoMemory, acknowledged_batches_survive_any_allocation_that_fails) {
    const Workload workload{.keys_per_batch = 4, .value_bytes = 1500};
    std::vector<WriteBatch> batches;
    for (int i = 1; i <= kBatches; ++i) batches.push_back(workload.batch(i));
    for (uint64_t n = 1;; n += 1 + n / 30) {
        SCOPED_TRACE(cat("allocation ", n));
        const TemporaryDirectory directory;
        const stores::StoreOptions options = small_options(directory.file("store"));
        FailingMemory::fail_at(n);
        const int acknowledged = write_batches(options, batches);
        if (!FailingMemory::stop()) break;
        Result<stores::OpenedStore> again = stores::open_leveldb_store(options);
        ASSERT_TRUE(again.ok()) << again.status().to_string();
        const Result<int> found = workload.check(*again->store);
        ASSERT_TRUE(found.ok()) << found.status().to_string();
        ASSERT_GE(found.value(), acknowledged);
        ASSERT_LE(found.value(), acknowledged + 1);
    }
}

TEST(StoreNoMemory, after_a_failure_inside_leveldb_the_store_refuses_all_calls) {
    const TemporaryDirectory directory;
    const Workload workload;
    Result<stores::OpenedStore> opened = open_at(directory.file("store"));
    ASSERT_TRUE(opened.ok() && opened->store->write(workload.batch(1), Sync::yes).ok());
    Status starved;
    {
        const FailingMemory::Starved no_memory;
        starved = opened->store->last_key("").status();
    }
    EXPECT_EQ(starved.code(), Code::nomem);
    EXPECT_EQ(opened->store->get("last").status().code(), Code::nomem);
    EXPECT_EQ(opened->store->iterate("")->status().code(), Code::nomem);
    EXPECT_EQ(opened->store->write(workload.batch(2), Sync::yes).code(), Code::readonly);
    opened->store.reset();
    opened = open_at(directory.file("store"));
    ASSERT_TRUE(opened.ok()) << opened.status().to_string();
    EXPECT_EQ(workload.check(*opened->store).value(), 1);
}

// LevelDB allocates the parts of an iterator while it holds its mutex.
TEST(StoreNoMemory, a_failure_inside_leveldb_does_not_block_other_threads) {
#ifndef GRAPE_LEVELDB_PORT
    GTEST_SKIP() << "the system's LevelDB keeps its mutex locked when an allocation fails";
#endif
    for (uint64_t n = 1; n <= 40; ++n) {
        const TemporaryDirectory directory;
        const Result<stores::OpenedStore> opened = open_at(directory.file("store"));
        ASSERT_TRUE(opened.ok() && opened->store->write(Workload().batch(1), Sync::no).ok());
        std::latch has_read(1);
        const std::jthread reader([&](const std::stop_token& stop) {
            EXPECT_TRUE(opened->store->get("last").ok());
            has_read.count_down();
            while (!stop.stop_requested() && opened->store->get("last").ok()) continue;
        });
        has_read.wait();
        FailingMemory::fail_at(n % 10 + 1);
        static_cast<void>(base::catch_nomem([&] { return opened->store->last_key(""); }));
        FailingMemory::stop();
    }
}

}  // namespace
}  // namespace grape::storage
