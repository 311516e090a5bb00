// Tests when graphs are built in the background, and that failed or cancelled builds are repeated.
#include "core/engine/maintenance/graph_worker.h"

#include <gtest/gtest.h>

#include "core/index/dense/parts.h"
#include "core/index/upkeep/builds.h"
#include "tests/support/wait_until.h"
#include "tests/unit/core/engine/maintenance/graphs_fixture.h"
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine::maintenance {
namespace {

TEST(GraphWorker, tries_again_a_minute_after_a_failure) {
    EngineParts parts(sizes_for_graphs());
    Background background(parts.services(), *parts.commit_queue, *parts.garbage_collector);
    GraphWorker worker(parts.services(), *parts.commit_queue, background);
    std::atomic<int> failures = 0;
    std::atomic<bool> is_broken = true;
    parts.blobs->before_create = [&](storage::BlobKind kind) {
        if (kind != storage::BlobKind::graph || !is_broken) return Status();
        ++failures;
        return Status::make_io("no space left");
    };
    parts.commit_queue->observe({parts.garbage_collector.get(), &worker});
    worker.start();
    const auto change = parts.change_of({pairs("points", 0, 1000)});
    ASSERT_TRUE(parts.commit_queue->run(*change).ok());
    EXPECT_TRUE(test::wait_until([&] { return failures == 1; }));
    worker.pause();  // waits until the failure is recorded
    is_broken = false;
    worker.resume();
    parts.clock.now_us += 60'000'000;
    EXPECT_TRUE(test::wait_until([&] { return worker.counts().done == 1; }));
    EXPECT_EQ(worker.counts().started, 2u);
    worker.stop();
}

// Loading computes all marks from the versions of the vectors.
TEST(GraphWorker, an_index_that_is_registered_during_a_compaction_keeps_its_vectors) {
    snapshot::Sizes sizes = sizes_for_graphs();
    sizes.partition_vectors_min = 100;
    EngineParts parts(sizes);
    std::mt19937 random(1);
    uint64_t points = 0;
    const auto write = [&] {
        EXPECT_TRUE(parts.run(pairs("points", std::exchange(points, points + 300), 300)).ok());
        EXPECT_TRUE(parts.run(pairs("points", random() % points, 9)).ok());
        EXPECT_TRUE(parts.run(deletion("points", random() % points, 9)).ok());
    };
    const auto counts = [&] {
        const snapshot::VectorSegments segments = parts.shard()->vectors[0];
        return std::tuple(count_unindexed(segments), count_partitioned(segments),
                          segments.parts().graph->deleted.count());
    };
    for (int round = 0; round < 6; ++round) {
        write();
        ASSERT_TRUE(parts.flush().ok());
        write();
        std::vector<uint32_t> files;
        for (const index::SegmentView& segment : parts.shard()->vectors[0].all) {
            if (segment.data->in_file()) files.push_back(segment.data->id());
        }
        parts.blobs->before_create = [&](storage::BlobKind kind) {
            if (kind != storage::BlobKind::rows) return Status();
            index::upkeep::Progress unused;
            IndexHost host(parts.services(), *parts.commit_queue, unused, {1, 0});
            write();
            Status built =
                round % 3 == 0 ? build_graph(host) : build_partitions(host, false, false);
            write();
            return built;
        };
        ASSERT_TRUE(parts.flush(files).ok());
        parts.blobs->before_create = nullptr;
        const auto before = counts();
        EXPECT_EQ(std::get<1>(before) == 0, round % 3 == 0);
        parts.reopen();
        EXPECT_EQ(before, counts()) << round;
    }
}

TEST(GraphWorker, its_flush_does_not_report_an_earlier_failure) {
    EngineParts parts;
    Background background(parts.services(), *parts.commit_queue, *parts.garbage_collector);
    ASSERT_TRUE(parts.run(pairs("points", 0, 10)).ok());
    parts.blobs->before_create = [](storage::BlobKind) { return Status::make_io("no space left"); };
    EXPECT_EQ(background.flush_collection(1).code(), base::Code::io);
    parts.blobs->before_create = nullptr;
    EXPECT_TRUE(background.flush_collection(1).ok());
}

TEST(GraphWorker, an_awaited_build_gives_way_only_if_it_lacks_vectors) {
    for (const bool lacks : {false, true}) {
        EngineParts parts(sizes_for_graphs());
        Background background(parts.services(), *parts.commit_queue, *parts.garbage_collector);
        ASSERT_TRUE(parts.commit_queue->run(*parts.change_of({pairs("points", 0, 1000)})).ok());
        const uint32_t number =
            (*parts.services().snapshots.current()->find("points"))->collection->number();
        ASSERT_TRUE(background.flush_collection(number).ok());
        bool adds = lacks;
        const auto stop = [&] {
            return std::exchange(adds, false) &&
                   !parts.commit_queue->run(*parts.change_of({pairs("points", 1000, 9)})).ok();
        };
        index::upkeep::Progress counts;
        const auto yes = [] { return true; };
        IndexHost host(parts.services(), *parts.commit_queue, counts,
                       {number, 0, {stop, yes, yes}});
        const Status built = build_graph(host);
        EXPECT_EQ(built.code(), lacks ? base::Code::cancelled : base::Code::ok);
        EXPECT_EQ(counts.vectors_linked, lacks ? 0u : 1000u);
    }
}

// Imports points with background work disabled, so that no graph is built.
void import_points(Graphs& graphs) {
    TestDatabase database(graphs.path(), sizes_for_graphs());
    graphs.make(database);
    graphs.put(database, 0, 1000);
}

// Opening does not read the damaged pages.
void make_damaged_graph(Graphs& graphs) {
    graphs.dim = 32;
    import_points(graphs);
    TestDatabase(graphs.path(), sizes_for_graphs()).run(R"({"optimize": {}})");
    std::string bytes = storage::read_bytes(graphs.graph_files().at(0));
    for (size_t at = bytes.size() / 4; at < bytes.size() * 3 / 4; at += 4096) bytes[at] ^= 1;
    storage::write_bytes(graphs.graph_files().at(0), bytes);
}

TEST_F(Graphs, are_rebuilt_after_a_search_finds_damage) {
    make_damaged_graph(*this);
    TestDatabase database(path(), sizes_for_graphs(), true);
    EXPECT_EQ(status(database), "green");
    const std::vector<float> query = draw();
    EXPECT_EQ(find(database, query, false), find(database, query, true));
    EXPECT_TRUE(test::wait_until([&] { return info(database).graphs_done == 1; }));
    EXPECT_NE(database.logged().find("the graph will be rebuilt"), std::string::npos);
    expect_right(database);
}

TEST_F(Graphs, are_rebuilt_after_verify_finds_damage) {
    make_damaged_graph(*this);
    TestDatabase database(path(), sizes_for_graphs(), true);
    EXPECT_NE(database.problems(), "");
    EXPECT_TRUE(test::wait_until([&] { return info(database).graphs_done == 1; }));
    expect_right(database);
}

TEST_F(Graphs, optimize_finds_and_repairs_damage) {
    make_damaged_graph(*this);
    TestDatabase database(path(), sizes_for_graphs());
    database.run(R"({"optimize": {}})");
    expect_right(database);
}

// Building the partitions takes a small fraction of the time that the graph needs.
TEST_F(Graphs, searches_use_partitions_during_a_large_build) {
    TestDatabase database(path(), sizes_for_graphs(), true);
    const auto uses_partitions = [&] {
        find(database, draw(), false);
        return database.run(R"({"explain": {"collection_name": "a"}})").find("partitions") !=
               std::string::npos;
    };
    make(database);
    database.run(R"({"pause_background": {}})");
    put(database, 0, 60'000);
    fake_clock().now_us += 250'000;  // ends the import
    EXPECT_FALSE(uses_partitions());
    database.run(R"({"resume_background": {}})");
    ASSERT_TRUE(test::wait_until(uses_partitions));
    database.run(R"({"pause_background": {}})");
    database.ask<reply::WriteReply>(deletion("a", 0, 3000));
    put(database, 58'000, 4000);
    expect_right_answers(database);
}

TEST_F(Graphs, optimize_as_first_request_indexes_everything) {
    import_points(*this);
    TestDatabase database(path(), sizes_for_graphs());
    database.run(R"({"optimize": {}})");
    const auto collection = database.ask<reply::CollectionInfo>(request::GetCollection{"a"});
    EXPECT_EQ(collection.vectors, 1000u);
    EXPECT_EQ(collection.indexed_vectors, 1000u);
    EXPECT_EQ(collection.status, "green");
}

TEST_F(Graphs, optimize_of_one_collection_leaves_the_others) {
    TestDatabase database(path(), sizes_for_graphs());
    for (const char* name : {"a", "b"}) {
        make_pairs_collection(database, name);
        database.ask<reply::WriteReply>(pairs(name, 0, 1000));
    }
    database.run(R"({"optimize": {"collection_name": "b"}})");
    EXPECT_EQ(database.ask<reply::CollectionInfo>(request::GetCollection{"a"}).indexed_vectors, 0u);
    EXPECT_EQ(database.ask<reply::CollectionInfo>(request::GetCollection{"b"}).indexed_vectors,
              1000u);
}

TEST_F(Graphs, appear_in_a_database_that_is_only_read) {
    import_points(*this);
    TestDatabase database(path(), sizes_for_graphs(), true);
    find(database, draw(), false);
    EXPECT_TRUE(test::wait_until([&] { return info(database).graphs_done == 1; }));
    EXPECT_EQ(database.ask<reply::CollectionInfo>(request::GetCollection{"a"}).indexed_vectors,
              1000u);
}

TEST_F(Graphs, are_built_in_the_background_but_not_during_a_pause) {
    TestDatabase database(path(), sizes_for_graphs(), true);
    make(database);
    database.run(R"({"pause_background": {}})");
    put(database, 0, 2000);
    fake_clock().now_us += 250'000;  // ends the import
    EXPECT_EQ(info(database).graphs_done, 0u);
    expect_right(database);
    database.run(R"({"resume_background": {}})");
    EXPECT_TRUE(test::wait_until([&] { return info(database).graphs_done >= 1; }));
    expect_right(database);
}

// The pause usually interrupts the build, but the test also passes if it does not.
TEST_F(Graphs, wait_for_an_import_but_not_forever) {
    TestDatabase database(path(), sizes_for_graphs(), true);
    make(database);
    for (uint32_t i = 0; i < 25; ++i) {
        put(database, i * 1024, 1024);
        EXPECT_EQ(info(database).graphs_started, 0u);
        fake_clock().now_us += 200'000;
    }
    put(database, 25 * 1024, 1024);
    EXPECT_TRUE(test::wait_until([&] { return info(database).graphs_started >= 1; }));
}

TEST_F(Graphs, a_build_cancelled_by_a_pause_starts_again) {
    TestDatabase database(path(), sizes_for_graphs(), true);
    make(database);
    put(database, 0, 10'000);
    fake_clock().now_us += 250'000;  // ends the import
    ASSERT_TRUE(test::wait_until([&] { return info(database).graphs_started >= 1; }));
    database.run(R"({"pause_background": {}})");
    const uint64_t done = info(database).graphs_done;
    expect_right(database);
    EXPECT_EQ(info(database).graphs_done, done);
    database.run(R"({"resume_background": {}})");
    EXPECT_TRUE(test::wait_until([&] { return info(database).vectors_linked == 10'000u; }));
    EXPECT_EQ(info(database).background_failures, 0u) << info(database).background_error;
}

// The fake clock does not advance, so the collection never becomes idle.
TEST_F(Graphs, are_extended_during_writes_when_a_tenth_is_unindexed) {
    TestDatabase database(path(), sizes_for_graphs(), true);
    make(database);
    put(database, 0, 2000);
    fake_clock().now_us += 250'000;  // ends the import
    database.run(R"({"optimize": {}})");
    put(database, 2000, 230);
    EXPECT_TRUE(test::wait_until([&] { return info(database).vectors_linked == 2230u; }));
    expect_right(database);
}

TEST_F(Graphs, are_extended_by_fewer_vectors_when_the_collection_is_idle) {
    TestDatabase database(path(), sizes_for_graphs(), true);
    make(database);
    put(database, 0, 2000);
    database.run(R"({"optimize": {}})");
    put(database, 2000, 220);
    EXPECT_EQ(status(database), "yellow");
    EXPECT_TRUE(test::wait_until([&] {
        fake_clock().now_us += 1000;
        return status(database) == "green";
    }));
    EXPECT_TRUE(test::wait_until([&] { return info(database).vectors_linked == 2220u; }));
    expect_right(database);
}

}  // namespace
}  // namespace grape::engine::maintenance
