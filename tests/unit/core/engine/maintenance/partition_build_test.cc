// Tests partitions in a database: instead of a graph, and for the new vectors of a large one.
#include <gtest/gtest.h>

#include "core/engine/maintenance/graph_worker.h"
#include "core/index/dense/parts.h"
#include "core/index/upkeep/builds.h"
#include "tests/support/wait_until.h"
#include "tests/unit/core/engine/maintenance/graphs_fixture.h"
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine::maintenance {
namespace {

// A graph of 1,200 vectors is large.
snapshot::Sizes sizes_for_partitions(bool has_graphs) {
    snapshot::Sizes sizes = sizes_for_graphs();
    sizes.partition_vectors_min = 200;
    if (!has_graphs) sizes.graph_bytes_max = 0;
    return sizes;
}

class Partitioned : public Graphs {
  public:
    static reply::CollectionInfo about(TestDatabase& database) {
        return database.ask<reply::CollectionInfo>(request::GetCollection{"a"});
    }
    static std::string layout(TestDatabase& database) {
        const auto graphs = about(database).graphs;
        return graphs.empty() ? "none" : graphs.front().layout;
    }
    void fill(TestDatabase& database, std::string_view memory = "cached") {
        make(database, "Euclid", memory);
        put(database, 0, 4000);
        database.run(R"({"optimize": {}})");
    }
    static bool has_indexed(TestDatabase& database, uint64_t count) {
        database.run(R"({"flush": {}})");
        return test::wait_until([&] {
            fake_clock().now_us += 100'000;
            const reply::CollectionInfo info = about(database);
            return info.indexed_vectors == count && info.status == "green";
        });
    }
};

TEST_F(Partitioned, collections_stay_right_through_writes_compactions_and_openings) {
    TestDatabase database(path(), sizes_for_partitions(false));
    fill(database, "cold");
    EXPECT_EQ(layout(database), "partitions");
    EXPECT_EQ(about(database).indexed_vectors, 4000u);
    EXPECT_NE(database.run(R"({"explain": {"collection_name": "a"}})").find("partitions"),
              std::string::npos);
    for (uint64_t round = 0; round < 6; ++round) {
        database.ask<reply::WriteReply>(deletion("a", 500 * round, 300));
        put(database, 3900 - 100 * round, 150 + 200 * round);
        expect_right(database);
        database.run(round % 3 == 2 ? R"({"optimize": {}})" : R"({"flush": {}})");
        const uint64_t indexed = about(database).indexed_vectors;
        if (round % 2 == 0) database.reopen();
        EXPECT_EQ(about(database).indexed_vectors, indexed);
        expect_right(database);
    }
    EXPECT_EQ(about(database).indexed_vectors, about(database).vectors);
    EXPECT_EQ(graph_files().size(), 1u);
}

TEST_F(Partitioned, new_vectors_leave_a_large_graph_alone_until_they_are_a_quarter) {
    TestDatabase database(path(), sizes_for_partitions(true), true);
    database.run(R"({"pause_background": {}})");
    fill(database);
    database.run(R"({"resume_background": {}})");
    const std::vector<std::string> graph = graph_files();
    for (uint64_t count = 4000; count < 5200; count += 400) {
        put(database, count, 400);
        ASSERT_TRUE(has_indexed(database, count + 400));
        EXPECT_EQ(graph_files().front(), graph.front());
        expect_right(database);
    }
    database.reopen();
    EXPECT_EQ(about(database).indexed_vectors, 5200u);
    put(database, 5200, 400);
    ASSERT_TRUE(has_indexed(database, 5600));
    EXPECT_TRUE(test::wait_until([&] { return info(database).vectors_linked == 1600; }));
    database.run(R"({"optimize": {}})");
    database.reopen();
    EXPECT_EQ(graph_files().size(), 2u);  // the graph and its lists
    expect_right(database);
}

TEST_F(Partitioned, collections_change_their_index_with_the_memory) {
    for (const bool has_graphs : {true, false, true}) {
        TestDatabase database(path(), sizes_for_partitions(has_graphs));
        if (graph_files().empty()) fill(database);
        put(database, 0, 10);
        expect_right(database);
        database.run(R"({"optimize": {}})");
        EXPECT_EQ(layout(database), has_graphs ? "compact" : "partitions");
        EXPECT_EQ(about(database).indexed_vectors, 4000u);
        EXPECT_EQ(graph_files().size(), has_graphs ? 2u : 1u);  // a graph has lists
    }
}

TEST_F(Partitioned, the_setting_overrides_the_choice_and_an_index_always_answers) {
    for (const bool has_graphs : {true, false}) {
        TestDatabase database(base::cat(path(), int{has_graphs}), sizes_for_partitions(has_graphs),
                              true);
        fill(database);
        fake_clock().now_us += 250'000;  // ends the import
        for (const std::string index : {"partitions", "graph", "partitions", "graph"}) {
            database.run(
                base::cat(R"({"update_collection": {"collection_name": "a", "vector_index": ")",
                          index, "\"}}"));
            EXPECT_TRUE(test::wait_until([&] {
                EXPECT_EQ(about(database).indexed_vectors, 4000u);
                return (layout(database) == "partitions") == (index == "partitions") &&
                       status(database) == "green";
            }));
            database.reopen();
            EXPECT_EQ(status(database), "green");
            expect_right(database);
        }
    }
}

TEST_F(Partitioned, need_no_flush_by_the_user) {
    TestDatabase database(path(), sizes_for_partitions(false), true);
    make(database);
    put(database, 0, 1000);
    EXPECT_TRUE(test::wait_until([&] { return about(database).indexed_vectors == 1000; }));
}

TEST_F(Partitioned, new_vectors_of_a_large_graph_need_no_flush_by_the_user) {
    TestDatabase database(path(), sizes_for_partitions(true), true);
    database.run(R"({"pause_background": {}})");
    fill(database);
    database.run(R"({"resume_background": {}})");
    const std::string graph = graph_files().front();
    put(database, 4000, 150);
    EXPECT_TRUE(test::wait_until([&] {
        fake_clock().now_us += 100'000;  // the writes pause
        return about(database).indexed_vectors == 4150;
    }));
    // Now the clock stands still, so the writes never pause. But there are searches.
    expect_right(database);
    put(database, 4150, 150);
    EXPECT_TRUE(test::wait_until([&] { return about(database).indexed_vectors == 4300; }));
    EXPECT_EQ(graph_files().front(), graph);
    expect_right(database);
}

TEST_F(Partitioned, damage_is_repaired_wherever_it_is) {
    dim = 64;
    TestDatabase database(path(), sizes_for_partitions(false), true);
    fill(database);
    for (const size_t first : {4096u, 3 * 4096u}) {  // found by opening, and by a search
        ASSERT_TRUE(database.close().ok());
        const std::string file = graph_files().at(0);
        std::string bytes = storage::read_bytes(file);
        for (size_t at = first; at < bytes.size() * 3 / 4; at += 4096) bytes[at] ^= 1;
        storage::write_bytes(file, bytes);
        database.open();
        expect_right_answers(database);
        EXPECT_TRUE(test::wait_until([&] { return graph_files().back() != file; }));
        EXPECT_TRUE(has_indexed(database, 4000));
        expect_right(database);
    }
    EXPECT_NE(database.logged().find("the partitions will be rebuilt"), std::string::npos);
}

TEST_F(Partitioned, erasing_replaces_or_deletes_the_file) {
    TestDatabase database(path(), sizes_for_partitions(false));
    fill(database);
    const std::vector<std::string> before = graph_files();
    database.ask<reply::WriteReply>(deletion("a", 0, 1));
    database.ask<reply::WriteReply>(request::EraseDeleted{});
    ASSERT_EQ(graph_files().size(), 1u);
    EXPECT_NE(graph_files(), before);
    database.ask<reply::WriteReply>(deletion("a", 1, 3990));
    database.ask<reply::WriteReply>(request::EraseDeleted{});
    EXPECT_TRUE(graph_files().empty());
    expect_right(database);
}

TEST_F(Partitioned, optimizing_appends_few_new_vectors_until_one_is_deleted) {
    TestDatabase database(path(), sizes_for_partitions(false));
    fill(database);
    const std::string large = graph_files().at(0);
    for (const uint64_t first : {4000u, 4040u, 4080u}) {
        put(database, first, 40);
        database.run(R"({"optimize": {}})");
        const std::vector<std::string> files = graph_files();
        EXPECT_EQ(about(database).indexed_vectors, first + 40);
        EXPECT_EQ(files.size(), 2u);
        EXPECT_EQ(std::ranges::count(files, large), 1);
        database.run(R"({"optimize": {}})");
        EXPECT_EQ(graph_files(), files);
    }
    expect_right(database);
    database.ask<reply::WriteReply>(deletion("a", 4100, 1));
    database.ask<reply::WriteReply>(request::EraseDeleted{});
    ASSERT_EQ(graph_files().size(), 1u);
    EXPECT_NE(graph_files()[0], large);
}

class PartitionedShard : public EngineParts {
  public:
    PartitionedShard() : EngineParts(sizes_for_partitions(false)) {}
    // Writes the points, and builds whether or not that is due.
    void add(uint64_t first, uint64_t count, bool erases = false) {
        EXPECT_TRUE(count == 0 || run(pairs("points", first, count)).ok());
        EXPECT_TRUE(flush().ok());
        index::upkeep::Progress unused;
        IndexHost host(services(), *commit_queue, unused, {1, 0});
        EXPECT_TRUE(build_partitions(host, erases, true).ok());
        EXPECT_EQ(shard()->vectors[0].indexed(), shard()->vectors[0].current());
        const auto verified = verify::verify(services(), *services().snapshots.current(), {});
        EXPECT_EQ(verified->problems, std::vector<std::string>());
    }
    // For each file: its rows, those for which its centres were made, and whether it has traces.
    using Files = std::vector<std::tuple<uint32_t, uint32_t, bool>>;
    Files files() const {
        Files out;
        const auto state = shard();
        for (const auto& part : state->vectors[0].parts().partitions.parts())
            out.emplace_back(part.file->rows(), part.file->facts().clustered,
                             part.file->has_traces());
        return out;
    }
};

TEST(PartitionFiles, are_appended_and_keep_their_centres_until_the_vectors_have_doubled) {
    using Files = PartitionedShard::Files;
    PartitionedShard parts;
    parts.add(0, 4000);
    parts.add(4000, 200);
    EXPECT_EQ(parts.files(), (Files{{4000, 4000, false}, {200, 200, false}}));
    parts.add(4200, 100);
    EXPECT_EQ(parts.files(), (Files{{4000, 4000, false}, {300, 200, false}}));
    parts.add(4300, 2700);
    EXPECT_EQ(parts.files(), (Files{{7000, 4000, false}}));
    parts.add(7000, 2000);
    EXPECT_EQ(parts.files(), (Files{{9000, 9000, false}}));
    parts.blobs->before_create = [](storage::BlobKind kind) {
        return kind == storage::BlobKind::graph ? Status::make_io("nothing is new") : Status();
    };
    parts.add(0, 0, true);
    parts.blobs->before_create = nullptr;
    ASSERT_TRUE(parts.run(deletion("points", 0, 3000)).ok());
    parts.add(0, 0);
    EXPECT_EQ(parts.files(), (Files{{6000, 9000, true}}));
    parts.add(0, 0, true);
    EXPECT_EQ(parts.files(), (Files{{6000, 6000, false}}));
}

// Opening marks the vectors by their versions, and a build by the rows of the files.
TEST(PartitionFiles, have_the_same_vectors_after_any_changes_and_an_opening) {
    std::mt19937 random(3);
    PartitionedShard parts;
    parts.add(0, 5000);
    size_t most_files = 0;
    for (int round = 0; round < 25; ++round) {
        parts.add(random() % 5200, 1 + (random() % 600 >> random() % 8));
        ASSERT_TRUE(parts.run(deletion("points", random() % 5000, 30)).ok());
        ASSERT_TRUE(parts.run(pairs("points", random() % 5200, 20)).ok());
        ASSERT_TRUE(round % 2 != 0 || parts.flush().ok());
        const uint64_t indexed = parts.shard()->vectors[0].indexed();
        parts.reopen();
        EXPECT_EQ(parts.shard()->vectors[0].indexed(), indexed) << round;
        most_files = std::max(most_files, parts.files().size());
    }
    EXPECT_GE(most_files, 2u);
}

TEST_F(Partitioned, a_point_with_entries_in_two_files_is_found_once) {
    TestDatabase database(path(), sizes_for_partitions(false), true);
    database.run(R"({"pause_background": {}})");
    const auto start = random_;
    fill(database);
    random_ = start;
    put(database, 0, 300);  // the same vectors again
    database.run(R"({"resume_background": {}})");
    ASSERT_TRUE(has_indexed(database, 4000));
    ASSERT_EQ(graph_files().size(), 2u);
    for (int round = 0; round < 30; ++round) {
        auto found = find(database, draw(), false);
        std::ranges::sort(found);
        EXPECT_EQ(std::ranges::adjacent_find(found), found.end());
    }
    expect_right(database);
}

TEST_F(Partitioned, a_failed_build_continues_after_its_last_slice) {
    snapshot::Sizes sizes = sizes_for_partitions(false);
    sizes.partition_build_bytes_max = kBytesFor1137;
    EngineParts parts(sizes);
    Background background(parts.services(), *parts.commit_queue, *parts.garbage_collector);
    GraphWorker worker(parts.services(), *parts.commit_queue, background);
    for (uint64_t first = 0; first < 6000; first += 500) {
        ASSERT_TRUE(parts.commit_queue->run(*parts.change_of({pairs("points", first, 500)})).ok());
    }
    ASSERT_TRUE(background.drain(false).ok());
    const auto partitioned = [&] {
        const auto snapshot = parts.services().snapshots.current();
        return (*snapshot->find("points"))->shard->loaded()->vectors[0].indexed();
    };
    int files = 0;
    parts.blobs->before_create = [&](storage::BlobKind) {
        return ++files == 4 ? Status::make_io("no space left") : Status();
    };
    EXPECT_EQ(worker.optimize({}, [] { return false; }).code(), base::Code::io);
    EXPECT_EQ(partitioned(), 3u * 1137);
    parts.commit_queue->observe({&worker});
    worker.start();
    worker.schedule((*parts.services().snapshots.current()->find("points"))->collection->number());
    EXPECT_TRUE(test::wait_until([&] { return partitioned() == 6000; }));
    worker.stop();
    EXPECT_EQ(files, 7);
}

}  // namespace
}  // namespace grape::engine::maintenance
