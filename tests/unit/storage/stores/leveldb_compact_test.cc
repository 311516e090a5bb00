// Tests that Store::compact() removes deleted entries from the files, and nothing else.
#include <gtest/gtest.h>

#include <map>
#include <random>
#include <set>
#include <thread>

#include "storage/env/page_codec.h"
#include "tests/unit/storage/store_fixture.h"

namespace grape::storage::stores {
namespace {

constexpr size_t kMarkBytes = 16;

// Compression leaves random bytes as they are.
std::string random_bytes(std::mt19937_64& random, size_t size) {
    std::string bytes(size, '\0');
    for (char& byte : bytes) byte = static_cast<char>(random());
    return bytes;
}

// Returns the marks that are in any file of the store.
std::set<std::string> marks_on_disk(const std::string& path, const std::set<std::string>& marks) {
    std::set<std::string> found;
    for (const std::string& file : files_with(path, "")) {
        std::string bytes = read_bytes(file);
        if (file.ends_with(".ldb")) {
            std::string payloads;
            for (size_t at = 0; at < bytes.size(); at += env::kStorePageBytes) {
                payloads.append(bytes, at + env::kStorePageHeaderBytes,
                                env::kStorePagePayloadBytes);
            }
            bytes = std::move(payloads);
        }
        for (const std::string& mark : marks) {
            if (bytes.contains(mark)) found.insert(mark);
        }
    }
    return found;
}

Status compact_range(Store& store, std::string first, const std::string& end, uint32_t percent) {
    GRAPE_TRY(store.settle());
    for (std::optional<std::string> next = std::move(first); next;) {
        GRAPE_ASSIGN(next, store.compact(*next, end, percent));
    }
    return {};
}

std::map<std::string, std::string> contents_of(const Store& store) {
    std::map<std::string, std::string> all;
    const Status scanned = scan(store, "", [&all](std::string_view key, std::string_view value) {
        all.emplace(key, value);
        return Status();
    });
    EXPECT_TRUE(scanned.ok()) << scanned.to_string();
    return all;
}

// A store, and what it must and must not contain.
struct ModelledStore {
    explicit ModelledStore(uint64_t seed, base::FileFaults* faults = nullptr) : random(seed) {
        StoreOptions options = options_for(path);
        options.write_buffer_bytes = 64u << 10;
        auto opened = open_leveldb_store(options, faults);
        if (opened.ok()) store = std::move(opened->store);
    }
    // Changes a range of keys, so that tables end at different keys.
    Status change(int keys, uint32_t delete_percent) {
        WriteBatch batch;
        const uint64_t first = random() % 900;
        for (int i = 0; i < keys; ++i) {
            const std::string key = cat(1000 + first + random() % 100);
            if (live.contains(key)) dead.insert(live[key].substr(0, kMarkBytes));
            live.erase(key);
            if (random() % 100 < delete_percent) {
                batch.remove(key);
            } else {
                batch.put(key, live[key] = random_bytes(random, 300));
            }
        }
        return store->write(batch, Sync::no);
    }

    TemporaryDirectory directory;
    const std::string path = directory.file("store");
    std::mt19937_64 random;
    std::unique_ptr<Store> store;
    std::map<std::string, std::string> live;
    std::set<std::string> dead;
};

TEST(StoreCompact, leaves_no_dead_value_after_random_writes) {
    for (uint64_t seed = 1; seed <= 12; ++seed) {
        SCOPED_TRACE(seed);
        ModelledStore model(seed);
        // With one batch, values and their tombstones are in the same table of the last level.
        for (const uint64_t batches : {uint64_t{1}, seed, 3 * seed}) {
            for (uint64_t i = 0; i < batches; ++i) ASSERT_TRUE(model.change(60, 30).ok());
            EXPECT_FALSE(marks_on_disk(model.path, model.dead).empty());
            ASSERT_TRUE(compact_range(*model.store, "", "", 0).ok());
            while (!model.store->unused_files().value().empty()) std::this_thread::yield();
            EXPECT_EQ(marks_on_disk(model.path, model.dead).size(), 0u);
            EXPECT_TRUE(contents_of(*model.store) == model.live);
            model.dead.clear();
        }
    }
}

TEST(StoreCompact, rewrites_only_slices_with_enough_dead_bytes) {
    ModelledStore model(1);
    ASSERT_TRUE(model.change(40, 0).ok());
    ASSERT_TRUE(model.store->settle().ok());
    const std::vector<std::string> tables = files_with(model.path, ".ldb");
    ASSERT_FALSE(model.dead.empty());
    ASSERT_TRUE(compact_range(*model.store, "", "", 50).ok());
    ASSERT_TRUE(compact_range(*model.store, "", "1", 0).ok());
    ASSERT_TRUE(compact_range(*model.store, "2", "", 0).ok());
    EXPECT_EQ(files_with(model.path, ".ldb"), tables);
    ASSERT_TRUE(compact_range(*model.store, "1", "2", 1).ok());
    EXPECT_EQ(marks_on_disk(model.path, model.dead).size(), 0u);
}

TEST(StoreCompact, reports_tables_that_an_iterator_keeps) {
    ModelledStore model(2);
    ASSERT_TRUE(model.change(60, 30).ok());
    ASSERT_TRUE(model.store->settle().ok());
    std::unique_ptr<Iterator> reader = model.store->iterate("");
    ASSERT_TRUE(compact_range(*model.store, "", "", 0).ok());
    EXPECT_EQ(model.store->unused_files().value().size(), 1u);
    reader.reset();
    while (!model.store->unused_files().value().empty()) std::this_thread::yield();
    EXPECT_EQ(marks_on_disk(model.path, model.dead).size(), 0u);
}

TEST(StoreCompact, a_failure_beside_a_writer_loses_nothing) {
    for (uint64_t n = 1;; ++n) {
        SCOPED_TRACE(n);
        NthFault fault(n);
        ModelledStore model(3, &fault);
        if (model.store == nullptr) continue;
        if (!model.change(100, 30).ok() || !model.store->sync().ok()) continue;
        std::thread writer([&model] {
            WriteBatch batch;
            batch.remove("other");
            for (int i = 0; i < 10 && model.store->write(batch, Sync::yes).ok(); ++i) {
                std::this_thread::yield();
            }
        });
        const Status compacted = compact_range(*model.store, "", "", 0);
        writer.join();
        model.store.reset();
        const Result<OpenedStore> opened = open_at(model.path);
        ASSERT_TRUE(opened.ok()) << opened.status().to_string();
        ASSERT_TRUE(contents_of(*opened->store) == model.live);
        if (fault.hit()) continue;
        EXPECT_TRUE(compacted.ok()) << compacted.to_string();
        break;
    }
}

}  // namespace
}  // namespace grape::storage::stores
