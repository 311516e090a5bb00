// Tests graph searches against exact ones after updates, deletes, rebuilds, reopening and damage to
// the graph file.
#include <thread>

#include "tests/unit/core/engine/maintenance/graphs_fixture.h"

namespace grape::engine::maintenance {
namespace {

TEST_F(Graphs, are_made_by_optimize_and_found_again) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 1000);
    EXPECT_TRUE(graph_files().empty());
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(graph_files().size(), 1u);
    EXPECT_EQ(info(database).graphs_done, 1u);
    EXPECT_EQ(info(database).vectors_linked, 1000u);
    expect_right(database);
    database.reopen();
    expect_right(database);
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(info(database).graphs_started, 0u) << "a graph of everything was made again";
}

TEST_F(Graphs, keep_their_sketches_when_they_grow) {
    dim = 32;
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    for (const uint64_t count : {0u, 2200u}) {
        put(database, count, 2200);
        mark(database, 0, count + 2200);
        database.run(R"({"optimize": {}})");
        database.ask<reply::WriteReply>(deletion("a", 100, 300));
        database.reopen();
        const auto graphs = database.ask<reply::CollectionInfo>(request::GetCollection{"a"}).graphs;
        ASSERT_EQ(graphs.size(), 1u);
        EXPECT_EQ(graphs[0].layout, "fast");
        EXPECT_EQ(graphs[0].file_bytes, std::filesystem::file_size(graph_files().at(0)));
        expect_right(database);
        expect_right_filtered(database);
        put(database, 100, 300);
    }
}

TEST_F(Graphs, few_vectors_have_none) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 399);
    database.run(R"({"optimize": {}})");
    EXPECT_TRUE(graph_files().empty());
    expect_right(database);
}

TEST_F(Graphs, follow_updates_and_deletes) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 1000);
    database.run(R"({"optimize": {}})");
    put(database, 100, 100);   // new vectors for existing points
    put(database, 1000, 100);  // new points
    database.ask<reply::WriteReply>(deletion("a", 500, 50));
    database.run(R"({"delete_vectors": {"collection_name": "a", "points": [1, 2, 1001],
                     "vector": [""]}})");
    expect_right(database);
    database.run(R"({"flush": {}})");
    expect_right(database);
    database.reopen();
    expect_right(database);
    put(database, 500, 50);  // reuses rows and ids
    expect_right(database);
    database.run(R"({"optimize": {}})");
    expect_right(database);
    database.reopen();  // no snapshot uses the old graph now
    EXPECT_EQ(graph_files().size(), 1u) << "the old graph's file is still there";
}

// With the dot product, the longest vectors are the best results. The codes of the old graph cannot
// represent them, so the graph must be rebuilt.
TEST_F(Graphs, begin_anew_for_vectors_that_do_not_fit) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database, "Dot");
    put(database, 0, 1500);
    database.run(R"({"optimize": {}})");
    put(database, 1500, 300);
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(info(database).vectors_linked, 1800u);
    width = 10;
    put(database, 1800, 300);
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(info(database).vectors_linked, 1800u + 2100u);
    expect_right(database);
}

// The background thread may be busy, and here there is none.
TEST_F(Graphs, let_writers_make_codes_of_new_vectors_once_they_are_searched) {
    dim = 64;
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 500);
    database.run(R"({"optimize": {}})");
    put(database, 500, 600);
    const auto bytes_of_next = [&](uint64_t id) {
        const auto heap = [&] {
            return database.ask<reply::CollectionInfo>(request::GetCollection{"a"}).heap_bytes;
        };
        const uint64_t before = heap();
        put(database, id, 1);
        return heap() - before;
    };
    EXPECT_LT(bytes_of_next(1100), 600u * 16);
    find(database, draw(), false);
    EXPECT_GT(bytes_of_next(1101), 600u * 16);
    expect_right(database);
}

// Tests filtered searches with a payload index and without one, for indexed and unindexed vectors.
TEST_F(Graphs, filters_find_what_scans_find) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    database.run(R"({"create_field_index": {"collection_name": "a", "field_name": "n",
                     "field_schema": "integer"}})");
    put(database, 0, 1500);
    mark(database, 0, 1500);
    database.run(R"({"optimize": {}})");
    expect_right_filtered(database);
    put(database, 300, 300);  // removes the payloads; mark() restores them
    expect_right_filtered(database);
    mark(database, 300, 600);
    database.ask<reply::WriteReply>(deletion("a", 900, 60));
    expect_right_filtered(database);
    database.reopen();
    expect_right_filtered(database);
    database.run(R"({"delete_field_index": {"collection_name": "a", "field_name": "n"}})");
    expect_right_filtered(database);
}

// If few results match the filter, the search must continue, even with a score threshold.
TEST_F(Graphs, find_the_few_that_match_within_a_threshold) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 1500);
    database.run(R"({"set_payload": {"collection_name": "a", "payload": {"n": 1},
                     "points": [70, 300, 410, 500, 777, 900, 1000, 1200, 1400, 1499]}})");
    database.run(R"({"optimize": {}})");
    const auto request =
        request::decode::decode_request_json(R"({"query_points": {"collection_name": "a",
        "query": [0, 0, 0, 0, 0, 0, 0, 0], "limit": 10, "score_threshold": 100,
        "filter": {"must": {"key": "n", "match": {"value": 1}}}}})",
                                             {});
    EXPECT_EQ(database.ask<reply::QueryReply>(request->body).points.size(), 10u);
}

// The nearest vectors do not match the filter. Unindexed matches are farther away than matches in
// the graph and must not displace them.
TEST_F(Graphs, answers_from_outside_hide_none_of_its_own) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 3000);
    database.run(R"({"optimize": {}})");
    width = 5;
    put(database, 3000, 200);
    std::string ids;
    for (uint64_t id = 0; id < 3200; id += id < 3000 ? 50 : 2) {
        ids += base::cat(ids.empty() ? "" : ",", id);
    }
    database.run(base::cat(R"({"set_payload": {"collection_name": "a", "payload": {"n": 1},
                     "points": [)",
                           ids, "]}}"));
    width = 0.1F;
    expect_right_filtered(database);
}

TEST_F(Graphs, go_on_from_the_old_one_until_it_is_worn) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 1000);
    database.run(R"({"optimize": {}})");
    put(database, 1000, 200);
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(info(database).vectors_linked, 1200u) << "the old nodes were linked again";
    expect_right(database);
    database.ask<reply::WriteReply>(deletion("a", 0, 400));
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(info(database).vectors_linked, 1200u);
    expect_right(database);
    database.ask<reply::WriteReply>(deletion("a", 400, 300));
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(info(database).vectors_linked, 1700u);
    expect_right(database);
}

TEST_F(Graphs, a_damaged_or_lost_one_is_only_slow) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 1000);
    database.run(R"({"optimize": {}})");
    for (const bool lost : {false, true}) {
        ASSERT_TRUE(database.close().ok());
        ASSERT_EQ(graph_files().size(), 1u);
        const std::string file = graph_files().at(0);
        if (lost) {
            std::filesystem::remove(file);
        } else {
            std::string bytes = storage::read_bytes(file);
            bytes[4096 + 20] = static_cast<char>(bytes[4096 + 20] ^ 1);
            storage::write_bytes(file, bytes);
        }
        database.open();
        EXPECT_EQ(find(database, std::vector<float>(kDim), false),
                  find(database, std::vector<float>(kDim), true));
        EXPECT_NE(database.logged().find("the graph will be rebuilt"), std::string::npos);
        expect_right(database);
        database.run(R"({"optimize": {}})");
        EXPECT_EQ(info(database).graphs_done, 1u);
        expect_right(database);
    }
}

// The file of a `cold` graph is read on demand, so opening does not detect the damage.
TEST_F(Graphs, damage_that_a_search_finds_is_only_slow) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database, "Euclid", "cold");
    put(database, 0, 1000);
    database.run(R"({"optimize": {}})");
    ASSERT_TRUE(database.close().ok());
    std::string bytes = storage::read_bytes(graph_files().at(0));
    for (size_t at = bytes.size() / 4; at < bytes.size() * 3 / 4; at += 1024) bytes[at] ^= 1;
    storage::write_bytes(graph_files().at(0), bytes);
    database.open();
    expect_right_answers(database);
    put(database, 1000, 200);
    EXPECT_EQ(database.run(R"({"flush": {}})").find("GRAPE_E"), std::string::npos);
    expect_right_answers(database);
    EXPECT_NE(database.problems(), "");
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(info(database).graphs_done, 1u);
    expect_right(database);
}

TEST_F(Graphs, writers_go_on_while_one_is_made) {
    TestDatabase database(path(), sizes_for_graphs(), true);
    make(database);
    put(database, 0, 3000);
    std::thread builder([&] { database.run(R"({"optimize": {}})"); });
    for (uint64_t round = 0; round < 40; ++round) {
        put(database, round * 70 % 3000, 10);
        database.ask<reply::WriteReply>(deletion("a", round * 31 % 3000, 3));
    }
    builder.join();
    expect_right(database);
    database.run(R"({"optimize": {}})");
    expect_right(database);
}

TEST_F(Graphs, a_dropped_collection_takes_its_graph_along) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 1000);
    database.run(R"({"optimize": {}})");
    database.run(R"({"delete_collection": {"collection_name": "a"}})");
    database.run(R"({"optimize": {}})");
    database.reopen();
    EXPECT_TRUE(graph_files().empty());
    EXPECT_EQ(database.problems(), "");
}

}  // namespace
}  // namespace grape::engine::maintenance
