// Tests how requests behave under a memory budget. tests/integration/budget/whole_database.cc
// measures whether the database stays within it.
#include "core/engine/memory_plan.h"

#include <thread>

#include "storage/stores/leveldb_store.h"
#include "tests/unit/core/engine/transaction/transaction_fixture.h"

namespace grape::engine {
namespace {

constexpr uint64_t kBudget = 16u << 20;
constexpr size_t kMemoryDim = 64;

void make_collection(TestDatabase& database, const std::string& placement) {
    const std::string made = database.run(
        base::cat(R"({"create_collection": {"collection_name": "c", "vectors": {"size": )",
                  kMemoryDim, R"(, "distance": "Dot", "memory": ")", placement, R"("}}})"));
    ASSERT_EQ(made.substr(0, 4), "true") << made;
}

request::UpsertPoints points(uint64_t first, uint64_t count) {
    static const std::vector<float> values(kMemoryDim, 0.5f);
    request::UpsertPoints out;
    out.collection = "c";
    for (uint64_t i = first; i < first + count; ++i) {
        request::PointInput& point = out.points.emplace_back();
        point.id = payload::PointId::number(i);
        point.vectors.push_back(
            {"", request::VectorData{values.data(), vector::Datatype::f32, kMemoryDim, nullptr}});
    }
    return out;
}

base::Code upsert(TestDatabase& database, uint64_t first, uint64_t count) {
    return database.database().execute({points(first, count), {}}).status().code();
}

TEST(MemoryPlan, gives_out_no_more_than_there_is) {
    snapshot::Sizes sizes;
    storage::stores::StoreOptions store;
    const auto plan = MemoryPlan::make(kBudget, sizes, store);
    ASSERT_TRUE(plan.ok());
    const uint64_t given = plan->requests_bytes_max + plan->builds_bytes_max +
                           plan->pinned_bytes_max + plan->field_answers_bytes +
                           sizes.unflushed_bytes_max + 2 * store.write_buffer_bytes +
                           store.block_cache_bytes;
    EXPECT_LE(given, kBudget);
    EXPECT_LE(plan->request_bytes_max, plan->requests_bytes_max);
}

TEST(MemoryPlan, changes_nothing_without_a_budget) {
    snapshot::Sizes sizes;
    storage::stores::StoreOptions store;
    ASSERT_TRUE(MemoryPlan::make(0, sizes, store).ok());
    EXPECT_EQ(sizes.unflushed_bytes_max, snapshot::Sizes().unflushed_bytes_max);
    EXPECT_EQ(store.write_buffer_bytes, storage::stores::StoreOptions().write_buffer_bytes);
    EXPECT_EQ(MemoryPlan::make(1000, sizes, store).status().code(), base::Code::limit);
}

TEST(Memory, a_database_in_memory_is_full_at_its_budget) {
    TestDatabase database("", {}, false, kBudget);
    make_collection(database, "cached");
    uint64_t taken = 0;
    base::Code code = base::Code::ok;
    for (; taken < 200'000 && code == base::Code::ok; taken += 1000) {
        code = upsert(database, taken, 1000);
    }
    EXPECT_EQ(code, base::Code::nomem);
    EXPECT_GT(taken * kMemoryDim * sizeof(float), kBudget / 4);
    EXPECT_LT(taken * kMemoryDim * sizeof(float), kBudget + kBudget / 2);
    // Reads and deletes still work.
    EXPECT_EQ(database.ask<reply::CountReply>(request::CountPoints{"c", nullptr}).count,
              taken - 1000);
    std::string ids;
    for (uint64_t id = 0; id < 10'000; ++id) ids += base::cat(ids.empty() ? "" : ",", id);
    transaction::TestTransaction deleting(database);
    deleting.run(
        base::cat(R"({"delete_points": {"collection_name": "c", "points": [)", ids, "]}}"));
    EXPECT_TRUE(deleting.commits());
    EXPECT_EQ(database.problems(), "");
}

TEST(Memory, a_reply_that_does_not_fit_is_refused) {
    TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db", {}, false, kBudget);
    make_collection(database, "cached");
    for (uint64_t at = 0; at < 20'000; at += 1000) {
        ASSERT_EQ(upsert(database, at, 1000), base::Code::ok);
    }
    const std::string all = R"({"scroll_points": {"collection_name": "c", "limit": 20000,)"
                            R"( "with_vector": true}})";
    EXPECT_EQ(database.run(all).substr(0, 13), "GRAPE_E_NOMEM");
    const std::string few = R"({"scroll_points": {"collection_name": "c", "limit": 10,)"
                            R"( "with_vector": true}})";
    EXPECT_EQ(database.run(few).substr(0, 10), R"({"points":)");
}

// The filters of each batch take 5 MB in all, and a request may have 2 MiB.
TEST(Memory, a_batch_needs_memory_only_for_the_filters_that_are_in_use) {
    TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db", {}, false, kBudget);
    make_collection(database, "cached");
    for (uint64_t at = 0; at < 40'000; at += 1000) {
        ASSERT_EQ(upsert(database, at, 1000), base::Code::ok);
    }
    const auto batch = [&](std::string_view ids, std::string_view options) {
        std::string searches;
        for (int i = 0; i < 500; ++i) {
            searches +=
                base::cat(i == 0 ? "" : ",", R"({"query": 0, "filter": {"must": {"has_id": [)", ids,
                          1000 + i, "]}}, ", options, "}");
        }
        return database.run(base::cat(
            R"({"query_batch_points": {"collection_name": "c", "searches": [)", searches, "]}}"));
    };
    for (const char* const options : {R"("limit": 1)", R"("params": {"exact": true})"}) {
        const std::string found = batch("", options);
        EXPECT_NE(found.find(R"({"id":1499,)"), std::string::npos) << found.substr(0, 200);
    }
    // The parts of a batch share the limit on its reply.
    const std::string large = batch("1, 2, 3, 4, 5, 6, 7, 8, 9, ", R"("with_vector": true)");
    EXPECT_NE(large.find("reply: needs too much memory"), std::string::npos)
        << large.substr(0, 200);
}

// The budget allows 2 MiB of unflushed vectors; each large commit contains 5 MiB or more.
TEST(Memory, a_commit_larger_than_the_limit_is_let_in_alone) {
    for (const bool background : {true, false}) {
        SCOPED_TRACE(background);
        TemporaryDirectory directory;
        TestDatabase database(directory.path() + "/db", {}, background, kBudget);
        make_collection(database, "cached");
        constexpr uint64_t kLarge = 20'000, kSmall = 1000, kWriters = 3, kCommits = 5;
        std::vector<std::thread> writers;
        for (uint64_t writer = 0; writer < kWriters; ++writer) {
            writers.emplace_back([&database, first = 1'000'000 * (writer + 1)] {
                for (uint64_t i = 0; i < kCommits; ++i) {
                    EXPECT_EQ(upsert(database, first + i * kSmall, kSmall), base::Code::ok);
                }
            });
        }
        EXPECT_EQ(upsert(database, 0, kLarge), base::Code::ok);
        request::BatchUpdate batch;
        batch.operations.emplace_back(points(kLarge, kLarge));
        batch.operations.emplace_back(points(2 * kLarge, kLarge));
        EXPECT_TRUE(database.database().execute({std::move(batch), {}}).ok());
        for (std::thread& writer : writers) writer.join();
        EXPECT_EQ(database.ask<reply::CountReply>(request::CountPoints{"c", nullptr}).count,
                  3 * kLarge + kWriters * kCommits * kSmall);
        EXPECT_EQ(database.problems(), "");
    }
}

TEST(Memory, where_nothing_flushes_the_writer_does) {
    TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db", {}, false, kBudget);
    make_collection(database, "cached");
    for (uint64_t at = 0; at < 30'000; at += 1000) {
        ASSERT_EQ(upsert(database, at, 1000), base::Code::ok) << at;
    }
    EXPECT_GT(database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).flushes_done, 0u);
}

// In-memory segments that are too small for a file, or whose collection was deleted, must not make
// writers wait.
TEST(Memory, where_nothing_flushes_small_tails_do_not_add_up) {
    TemporaryDirectory directory;
    TestDatabase database(directory.file("db"), {}, false, kBudget);
    for (int round = 0; round < 20; ++round) {
        make_collection(database, "cached");
        for (uint64_t first = 0; first < 900; first += 300) {
            ASSERT_EQ(upsert(database, first, 300), base::Code::ok) << round;
        }
        database.run(R"({"delete_collection": {"collection_name": "c"}})");
    }
    EXPECT_EQ(database.problems(), "");
}

TEST(Memory, cold_collections_map_nothing) {
    TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db");
    make_collection(database, "cold");
    ASSERT_EQ(database
                  .run(R"({"create_field_index": {"collection_name": "c", "field_name": "a",)"
                       R"( "field_schema": "integer"}})")
                  .find("GRAPE_E"),
              std::string::npos);
    ASSERT_EQ(upsert(database, 0, 20'000), base::Code::ok);
    database.run(R"({"set_payload": {"collection_name": "c", "payload": {"a": 1},)"
                 R"( "points": [7, 8]}})");
    ASSERT_EQ(database.run(R"({"optimize": {}})").find("GRAPE_E"), std::string::npos);
    const std::string search = R"({"query_points": {"collection_name": "c", "query": 3,)"
                               R"( "limit": 2, "filter": {"must": [{"key": "a",)"
                               R"( "match": {"value": 1}}]}}})";
    const std::string found = database.run(search);
    EXPECT_NE(found.find(R"("id":7)"), std::string::npos) << found;
    EXPECT_EQ(database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).mapped_bytes, 0u);
    database.reopen();
    EXPECT_EQ(database.run(search), found);
    EXPECT_EQ(database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).mapped_bytes, 0u);
    EXPECT_EQ(database.problems(), "");
}

TEST(Memory, pinned_vectors_that_do_not_fit_are_mapped) {
    TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db", {}, false, kBudget);
    make_collection(database, "pinned");
    ASSERT_EQ(upsert(database, 0, 20'000), base::Code::ok);
    database.run(R"({"flush": {}})");
    const auto info = database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{});
    EXPECT_GT(info.mapped_bytes, 20'000u * kMemoryDim * sizeof(float) - 1);
    EXPECT_LT(info.heap_bytes, kBudget);
}

}  // namespace
}  // namespace grape::engine
