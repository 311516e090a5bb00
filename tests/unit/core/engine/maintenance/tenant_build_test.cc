// Tests cells by tenant in a database, by comparing its searches with exact ones.
#include <gtest/gtest.h>

#include "tests/support/wait_until.h"
#include "tests/unit/core/engine/maintenance/graphs_fixture.h"

namespace grape::engine::maintenance {
namespace {

// 1,000 points are enough for cells by tenant.
snapshot::Sizes sizes_for_tenants() {
    snapshot::Sizes sizes = sizes_for_graphs();
    sizes.partition_vectors_min = 1000;
    return sizes;
}

class Tenants : public Graphs {
  public:
    static constexpr uint64_t kPoints = 8000;

    // `big` has 15 % of the points, `a` to `e` have 5 % each, `t0` to `t19` have 2 %, and the rest
    // has no tenant.
    static void assign(TestDatabase& database, uint64_t first, uint64_t end, uint64_t shift = 0) {
        std::map<std::string, std::string> ids;
        for (uint64_t id = first; id < end; ++id) {
            const uint64_t n = (id + shift) * 37 % 100;
            if (n >= 80) continue;
            std::string& list = ids[n < 15   ? "big"
                                    : n < 40 ? std::string(1, static_cast<char>('a' + n % 5))
                                             : base::cat("t", n % 20)];
            list += base::cat(list.empty() ? "" : ",", id);
        }
        for (const auto& [tenant, list] : ids) {
            database.run(base::cat(R"({"set_payload": {"collection_name": "a", "points": [)", list,
                                   R"(], "payload": {"t": ")", tenant, "\"}}}"));
        }
    }
    static void index(TestDatabase& database, bool is_tenant) {
        database.run(base::cat(R"({"create_field_index": {"collection_name": "a", "field_name": "t",
            "field_schema": {"type": "keyword", "is_tenant": )",
                               is_tenant ? "true" : "false", "}}}"));
    }
    void fill(TestDatabase& database, std::string_view distance = "Euclid",
              std::string_view memory = "cold") {
        dim = 64;
        make(database, distance, memory);
        put(database, 0, kPoints);
        assign(database, 0, kPoints);
        index(database, true);
        database.run(R"({"optimize": {}})");
    }
    static std::string among(std::string_view tenants, std::string_view more = "") {
        return base::cat(R"("filter": {"must": {"key": "t", "match": {"any": [)", tenants, "]}}",
                         more, "}");
    }
    static bool uses_index(TestDatabase& database, std::string_view tenants) {
        return database
            .run(base::cat(R"({"explain": {"collection_name": "a", )", among(tenants), "}}"))
            .contains(R"("tenants")");
    }
    void expect_right_tenants(TestDatabase& database) {
        // The payloads decide the last condition.
        for (const std::string& filter :
             {among(R"("big")"), among(R"("a")"), among(R"("t3")"), among(R"("big", "b", "t1")"),
              among(R"("big")", R"(, "must_not": {"key": "n", "match": {"value": 1}})")}) {
            size_t same = 0;
            for (int i = 0; i < 20; ++i) {
                std::string text;
                for (const float value : draw()) text += base::cat(text.empty() ? "" : ",", value);
                const auto hits = [&](std::string_view exact) {
                    const auto request = request::decode::decode_request_json(
                        base::cat(R"({"query_points": {"collection_name": "a", "query": [)", text,
                                  "], ", filter, R"(, "params": {"exact": )", exact, "}}}"),
                        {});
                    std::set<std::pair<uint64_t, float>> out;
                    for (const auto& each : database.ask<reply::QueryReply>(request->body).points) {
                        out.emplace(each.point.id.as_number(), each.score);
                    }
                    EXPECT_EQ(out.size(), 10u);
                    return out;
                };
                const auto exact = hits("true");
                for (const auto& hit : hits("false")) same += exact.count(hit);
            }
            EXPECT_GE(same, 192u) << filter;
        }
        EXPECT_EQ(database.problems(), "");
    }
};

TEST_F(Tenants, searches_stay_right_while_vectors_and_tenants_change) {
    for (const auto& [distance, memory] :
         {std::pair("Euclid", "cached"), {"Cosine", "cold"}, {"Dot", "cold"}}) {
        // In memory, the sketches of the graph are faster for small tenants.
        const bool is_cold = std::string_view(memory) == "cold";
        TestDatabase database(path() + distance, sizes_for_tenants());
        fill(database, distance, memory);
        mark(database, 0, 3000);
        EXPECT_TRUE(uses_index(database, R"("big")")) << distance;
        for (const char* const tenant : {R"("a")", R"("t3")"})
            EXPECT_EQ(uses_index(database, tenant), is_cold) << distance << tenant;
        for (uint64_t round = 0; round < 3; ++round) {
            database.ask<reply::WriteReply>(deletion("a", 4000 + 300 * round, 200));
            put(database, 300 * round, 200);  // other vectors for the same tenants
            assign(database, 300 * round, 300 * round + 200);
            assign(database, 2000 + 200 * round, 2200 + 200 * round, 1);
            put(database, kPoints + 100 * round, 100);
            assign(database, kPoints + 100 * round, kPoints + 100 * round + 100);
            expect_right_tenants(database);
            if (round == 0) database.run(R"({"flush": {}})");
            if (round == 1) database.reopen();
        }
        EXPECT_TRUE(uses_index(database, is_cold ? R"("a")" : R"("big")")) << distance;
    }
}

TEST_F(Tenants, new_points_are_listed_in_the_background) {
    TestDatabase database(path(), sizes_for_tenants(), true);
    fill(database);
    database.run(R"({"pause_background": {}})");
    put(database, kPoints, 600);
    put(database, 0, 100);
    std::string ids = "0";
    for (uint64_t id = kPoints; id < kPoints + 600; ++id) ids += base::cat(",", id);
    assign(database, 0, 100);
    database.run(base::cat(R"({"set_payload": {"collection_name": "a", "points": [)", ids,
                           R"(], "payload": {"t": "new"}}})"));
    const auto list_files = [&] {
        return std::ranges::count_if(graph_files(), [](const std::string& file) {
            const std::string bytes = storage::read_bytes(file);
            if (bytes.compare(4096, 4, "GGR1") == 0) return false;  // its codes can spell any magic
            const size_t footer = bytes.find("GCL2");
            return footer != std::string::npos && bytes.at(footer + 28) != '\xFF';  // by tenant
        });
    };
    EXPECT_EQ(list_files(), 1);
    database.run(R"({"resume_background": {}})");
    EXPECT_TRUE(test::wait_until([&] {
        fake_clock().now_us += 100'000;
        return uses_index(database, R"("new")") && status(database) == "green";
    }));
    expect_right_tenants(database);
    database.reopen();
    EXPECT_TRUE(uses_index(database, R"("new")"));
    EXPECT_EQ(list_files(), 2);
    expect_right_tenants(database);
}

TEST_F(Tenants, damage_is_repaired_wherever_it_is) {
    TestDatabase database(path(), sizes_for_tenants(), true);
    fill(database);
    for (const size_t part : {1u, 24u}) {  // found by opening, and by a search
        ASSERT_TRUE(database.close().ok());
        const std::string file = graph_files().back();
        std::string bytes = storage::read_bytes(file);
        for (size_t at = 4096; at < bytes.size() / part; at += 4096) bytes[at] ^= 1;
        storage::write_bytes(file, bytes);
        database.open();
        if (part != 1) {
            EXPECT_TRUE(uses_index(database, R"("a")"));
            EXPECT_EQ(graph_files().back(), file);
        }
        database.run(base::cat(R"({"query_points": {"collection_name": "a", "query": 1, )",
                               among(R"("a")"), "}}"));
        EXPECT_TRUE(test::wait_until(
            [&] { return graph_files().back() != file && uses_index(database, R"("a")"); }));
        expect_right_tenants(database);
    }
}

TEST_F(Tenants, the_threads_of_a_batch_find_the_same_points) {
    TestDatabase database(path(), sizes_for_tenants());
    fill(database);
    put(database, kPoints, 100);
    std::string searches;
    for (int id = 0; id < 40; ++id) {
        searches += base::cat(id == 0 ? "" : ",", R"({"query": )", id, id % 4 == 0 ? "" : ",",
                              id % 4 == 0 ? "" : among(R"("big", "a")"), "}");
    }
    const auto ids_with = [&](int threads) {
        const auto request = request::decode::decode_request_json(
            base::cat(R"({"query_batch_points": {"collection_name": "a", "searches": [)", searches,
                      R"(], "threads": )", threads, "}}"),
            {});
        std::vector<uint64_t> ids;
        for (const auto& each : database.ask<reply::QueryBatchReply>(request->body).results) {
            for (const auto& hit : each.points) ids.push_back(hit.point.id.as_number());
        }
        return ids;
    };
    const std::vector<uint64_t> shared = ids_with(3);
    EXPECT_EQ(shared.size(), 400u);
    EXPECT_EQ(shared, ids_with(1));
}

TEST_F(Tenants, a_search_is_planned_after_all_points_are_deleted) {
    TestDatabase database(path(), sizes_for_tenants());
    fill(database);
    database.ask<reply::WriteReply>(deletion("a", 0, kPoints));
    EXPECT_FALSE(uses_index(database, R"("a")"));
}

TEST_F(Tenants, the_file_is_replaced_by_erasing_and_ends_with_the_option) {
    TestDatabase database(path(), sizes_for_tenants());
    fill(database);
    const std::vector<std::string> before = graph_files();
    ASSERT_EQ(before.size(), 2u);
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(graph_files(), before);
    database.ask<reply::WriteReply>(deletion("a", 0, 1));
    database.ask<reply::WriteReply>(request::EraseDeleted{});
    ASSERT_EQ(graph_files().size(), 2u);
    EXPECT_GT(graph_files().front(), before.back());
    index(database, false);
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(graph_files().size(), 2u) << "the graph, and cells without tenants";
    EXPECT_FALSE(uses_index(database, R"("a")"));
}

}  // namespace
}  // namespace grape::engine::maintenance
