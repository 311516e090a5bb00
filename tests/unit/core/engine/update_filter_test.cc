// Tests `update_filter` of upserts and of changes of vectors.
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine {
namespace {

// Writes the points with a payload {"n": n} and the vector [n, 0], where their `n` is lower.
std::string newer(std::string_view operation, std::initializer_list<int> ids, int n) {
    std::string points;
    for (const int id : ids) {
        points += base::cat(
            points.empty() ? "" : ",", R"({"id":)", id, R"(,"vector":[)", n, ",0]",
            operation == "update_vectors" ? "" : base::cat(R"(,"payload":{"n":)", n, "}"), "}");
    }
    return base::cat('"', operation, R"(":{"collection_name":"c","points":[)", points,
                     R"(],"update_filter":{"must":{"key":"n","range":{"lt":)", n, "}}}}");
}

// Returns the first element of each vector.
std::vector<float> first_elements(TestDatabase& database) {
    request::ScrollPoints all;
    all.collection = "c";
    all.with_vectors.kind = request::WithVectors::Kind::all;
    std::vector<float> out;
    for (const reply::ReplyPoint& point : database.ask<reply::ScrollReply>(all).points)
        out.push_back(point.vectors->at(0).values.at(0));
    return out;
}

TEST(UpdateFilter, skips_only_points_that_exist_and_do_not_match) {
    for (const bool has_index : {false, true}) {
        TestDatabase database;
        make_pairs_collection(database, "c");
        if (has_index)
            database.run(
                R"({"create_field_index":{"collection_name":"c","field_name":"n","field_schema":"integer"}})");
        database.run("{" + newer("upsert_points", {1}, 5) + "}");
        database.run("{" + newer("upsert_points", {2}, 1) + "}");
        database.run("{" + newer("upsert_points", {1, 2, 3}, 3) + "}");
        EXPECT_EQ(first_elements(database), (std::vector<float>{5, 3, 3}));
        database.run("{" + newer("update_vectors", {1, 2}, 4) + "}");
        EXPECT_EQ(first_elements(database), (std::vector<float>{5, 4, 3}));
        // An operation of a batch sees the payloads that earlier ones have written.
        database.run(base::cat(R"({"batch_update":{"operations":[{)", newer("upsert", {1, 4}, 9),
                               "},{", newer("upsert", {1, 2, 4}, 7), "}]}}"));
        EXPECT_EQ(first_elements(database), (std::vector<float>{9, 7, 3, 9}));
        EXPECT_EQ(database.problems(), "");
    }
}

TEST(UpdateFilter, a_skipped_point_counts_as_read_in_a_transaction) {
    TestDatabase database;
    make_pairs_collection(database, "c");
    database.run("{" + newer("upsert_points", {1}, 5) + "}");
    const uint64_t id =
        database.ask<reply::TransactionReply>(request::BeginTransaction{}).transaction;
    database.run(base::cat("{", newer("upsert_points", {1, 2}, 3), R"(,"transaction":)", id, "}"));
    database.run(R"({"set_payload":{"collection_name":"c","points":[1],"payload":{"n":0}}})");
    const std::string reply =
        database.run(base::cat(R"({"commit_transaction":{},"transaction":)", id, "}"));
    EXPECT_TRUE(is_error(reply, "GRAPE_E_CONFLICT")) << reply;
    EXPECT_EQ(first_elements(database), std::vector<float>{5});
}

}  // namespace
}  // namespace grape::engine
