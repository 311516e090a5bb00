// Queries that are valid but unusual: examples without a direction, infinite similarities, and more
// groups than a quadratic algorithm could handle.
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine {
namespace {

using base::cat;

std::string create(std::string_view name, std::string_view distance) {
    return cat(R"({"create_collection": {"collection_name": ")", name,
               R"(", "vectors": {"size": 2, "distance": ")", distance, R"("}}})");
}

std::string upsert(std::string_view name, std::string_view points) {
    return cat(R"({"upsert_points": {"collection_name": ")", name, R"(", "points": [)", points,
               "]}}");
}

std::string query(std::string_view name, std::string_view members) {
    return cat(R"({"query_points": {"collection_name": ")", name, R"(", )", members, "}}");
}

TEST(HostileQueries, the_average_of_examples_must_be_finite) {
    TestDatabase database;
    database.run(create("angles", "Cosine"));
    database.run(create("plain", "Dot"));
    database.run(upsert("angles", R"({"id": 1, "vector": [1, 2]})"));
    database.run(upsert("plain", R"({"id": 1, "vector": [0, 0]}, {"id": 2, "vector": [3e38, 1]})"));
    const std::pair<const char*, const char*> cases[] = {
        {R"("query": {"recommend": {"positive": [2], "negative": [1]}},
            "lookup_from": {"collection": "plain"})",
         "query.recommend: the examples result in a vector with infinite elements"},
        {R"("query": {"discover": {"target": [1], "context": []}})", "query.discover.target: "},
    };
    for (const auto& [members, message] : cases) {
        const std::string refused = database.run(query("angles", members));
        EXPECT_TRUE(is_error(refused, "GRAPE_E_INVALID")) << refused;
        EXPECT_NE(refused.find(message), std::string::npos) << refused;
    }
}

// The request names a vector of 256 KiB so often that the copies would need more than 2 GiB.
TEST(HostileQueries, a_large_example_cannot_be_used_without_end) {
    TestDatabase database;
    database.run(R"({"create_collection": {"collection_name": "large",
                     "vectors": {"size": 65536, "distance": "Dot"}}})");
    std::string vector = "1", ids = "1";
    for (int i = 1; i < 65536; ++i) vector += ",0";
    for (int i = 1; i < 9000; ++i) ids += ",1";
    database.run(upsert("large", cat(R"({"id": 1, "vector": [)", vector, "]}")));
    const std::string refused =
        database.run(query("large", cat(R"("query": {"recommend": {"positive": [)", ids, "]}}")));
    EXPECT_TRUE(is_error(refused, "GRAPE_E_LIMIT")) << refused;
    EXPECT_NE(refused.find("query.recommend.positive[1024]"), std::string::npos) << refused;
}

TEST(HostileQueries, mmr_returns_each_point_once) {
    TestDatabase database;
    database.run(create("plain", "Dot"));
    std::string points;
    for (int id = 0; id < 20; ++id) {
        // The similarity of two of these vectors is infinite.
        points += cat(id == 0 ? "" : ",", R"({"id": )", id, R"(, "vector": [1e30, )", id, "]}");
    }
    database.run(upsert("plain", points));
    const auto reply = database.run(
        query("plain", R"("query": {"nearest": [1, 1], "mmr": {"diversity": 0.5}}, "limit": 20)"));
    for (int id = 0; id < 20; ++id) {
        const std::string text = cat(R"({"id":)", id, ",");
        const size_t at = reply.find(text);
        ASSERT_NE(at, std::string::npos) << id;
        EXPECT_EQ(reply.find(text, at + 1), std::string::npos) << id;
    }
}

// Comparing each value with all groups would take minutes.
TEST(HostileQueries, one_point_can_belong_to_many_groups) {
    TestDatabase database;
    database.run(create("plain", "Dot"));
    std::string values = "0";
    for (int i = 1; i < 100'000; ++i) values += cat(",", i);
    database.run(upsert("plain", cat(R"({"id": 1, "vector": [1, 1], "payload": {"g": [)", values,
                                     R"(]}}, {"id": 2, "vector": [0, 1], "payload": {"g": 5}})")));
    const std::string reply = database.run(
        R"({"query_points_groups": {"collection_name": "plain", "query": [1, 1], "group_by": "g[]",
            "limit": 60000, "group_size": 1, "with_payload": false}})");
    size_t groups = 0;
    for (size_t at = 0; (at = reply.find(R"("hits":)", at)) != std::string::npos; ++at) ++groups;
    EXPECT_EQ(groups, 60'000u) << reply.substr(0, 300);
}

// The groups are found in several steps, which must all see the same sample.
TEST(HostileQueries, groups_of_a_random_sample_are_complete) {
    TestDatabase database;
    database.run(create("plain", "Dot"));
    std::string points;
    for (int id = 0; id < 1000; ++id) {
        points += cat(id == 0 ? "" : ",", R"({"id": )", id, R"(, "payload": {"g": )",
                      id < 990 ? 0 : id, "}}");
    }
    database.run(upsert("plain", points));
    for (int round = 0; round < 5; ++round) {
        const std::string reply = database.run(
            R"({"query_points_groups": {"collection_name": "plain", "query": {"sample": "random"},
                "group_by": "g", "limit": 11, "group_size": 1}})");
        size_t groups = 0;
        for (size_t at = 0; (at = reply.find(R"("hits":)", at)) != std::string::npos; ++at) {
            ++groups;
        }
        EXPECT_EQ(groups, 11u);
    }
}

}  // namespace
}  // namespace grape::engine
