// Tests where strict mode applies, and its quotas and rates. tests/unit/core/rest/wording_test.cc
// exceeds each limit once.
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine {
namespace {

void set_limits(TestDatabase& database, std::string_view limits) {
    const std::string reply = database.run(base::cat(
        R"({"update_collection":{"collection_name":"c","strict_mode_config":{)", limits, "}}}"));
    EXPECT_TRUE(reply.starts_with("true")) << reply;
}

bool is_refused(const std::string& reply) {
    EXPECT_TRUE(!reply.starts_with("GRAPE_E") || reply.starts_with("GRAPE_E_LIMIT")) << reply;
    return is_error(reply, "GRAPE_E_LIMIT");
}

TEST(StrictMode, limits_are_merged_and_stored) {
    const TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db");
    make_pairs_collection(database, "c");
    const std::string_view scroll = R"({"scroll_points":{"collection_name":"c","limit":4}})";
    set_limits(database, R"("max_query_limit":3)");
    EXPECT_FALSE(is_refused(database.run(scroll)));
    set_limits(database, R"("enabled":true,"max_query_limit":null)");
    database.reopen();
    EXPECT_EQ(database.run(scroll),
              "GRAPE_E_LIMIT: limit: 4 is too large for strict mode (maximum 3)");
    set_limits(database, R"("max_query_limit":4)");
    EXPECT_FALSE(is_refused(database.run(scroll)));
    EXPECT_EQ(
        database.run(
            R"({"update_collection":{"collection_name":"c","strict_mode_config":{"max_limit":1}}})"),
        R"(GRAPE_E_INVALID: strict_mode_config: unknown member "max_limit")");
}

TEST(StrictMode, checks_a_filter_wherever_it_is) {
    TestDatabase database;
    make_pairs_collection(database, "c");
    make_pairs_collection(database, "free");
    database.run(
        R"({"update_aliases":{"actions":[{"create_alias":{"collection_name":"c","alias_name":"a"}}]}})");
    set_limits(
        database,
        R"("enabled":true,"unindexed_filtering_retrieve":false,"unindexed_filtering_update":false)");
    const std::string_view requests[] = {
        R"({"count_points":{"collection_name":"a","filter":@}})",
        R"({"explain":{"collection_name":"c","filter":@}})",
        R"({"search_matrix_pairs":{"collection_name":"c","filter":@}})",
        R"({"query_points":{"collection_name":"c","query":[1,0],"prefetch":{"filter":@}}})",
        R"({"query_points":{"collection_name":"c","query":{"formula":@},"prefetch":{}}})",
        R"({"query_batch_points":{"collection_name":"free","searches":[{},{"collection_name":"c","filter":@}]}})",
        R"({"upsert_points":{"collection_name":"c","points":[],"update_filter":@}})",
        R"({"batch_update":{"collection_name":"free","operations":[{"delete":{"collection_name":"c","filter":@}}]}})",
    };
    const std::string_view filter =
        R"({"must_not":{"should":{"nested":{"key":"x","filter":{"must":{"key":"y","range":{"lt":1}}}}}}})";
    for (const std::string_view schema : {"", "keyword", "float"}) {
        database.run(base::cat(
            R"({"create_field_index":{"collection_name":"c","field_name":"x[].y","field_schema":")",
            schema, R"("}})"));
        for (const std::string_view each : requests) {
            std::string request(each);
            EXPECT_EQ(is_refused(database.run(request.replace(request.find('@'), 1, filter))),
                      schema != "float")
                << request;
        }
    }
}

TEST(StrictMode, a_full_collection_allows_deletions_and_repeated_writes) {
    TestDatabase database;
    make_pairs_collection(database, "c");
    set_limits(database, R"("enabled":true,"max_points_count":10)");
    const request::Request first{pairs("c", 0, 10), {.durability = {}, .idempotency_key = "first"}};
    EXPECT_TRUE(is_refused(
        database.run({request::BatchUpdate{"c", {pairs("c", 0, 10), pairs("c", 10, 1)}}, {}})));
    EXPECT_FALSE(is_refused(database.run(first)));
    EXPECT_TRUE(is_refused(database.run({pairs("c", 10, 1), {}})));
    EXPECT_FALSE(is_refused(database.run(first)));
    const uint64_t id =
        database.ask<reply::TransactionReply>(request::BeginTransaction{}).transaction;
    EXPECT_TRUE(is_refused(database.run({pairs("c", 10, 1), {}, id})));
    EXPECT_FALSE(is_refused(database.run({deletion("c", 0, 1), {}})));
    EXPECT_FALSE(is_refused(database.run({pairs("c", 10, 1), {}})));
}

TEST(StrictMode, payloads_on_disk_count_for_their_own_collection) {
    const TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db");
    make_pairs_collection(database, "c");
    make_pairs_collection(database, "other");
    set_limits(database, R"("enabled":true,"max_collection_payload_size_bytes":50000)");
    database.run({pairs("other", 0, 20'000), {}});
    database.reopen();
    EXPECT_FALSE(is_refused(database.run({pairs("c", 0, 20'000), {}})));
    database.reopen();
    EXPECT_TRUE(is_refused(database.run({pairs("c", 0, 1), {}})));
}

TEST(StrictMode, tokens_return_with_time) {
    constexpr uint64_t kSecondUs = 1'000'000;
    TestDatabase database;
    make_pairs_collection(database, "c");
    set_limits(database, R"("enabled":true,"write_rate_limit":60,"read_rate_limit":1)");
    EXPECT_TRUE(is_refused(database.run({pairs("c", 0, 61), {}})));
    EXPECT_FALSE(is_refused(database.run({pairs("c", 0, 60), {}})));
    EXPECT_EQ(database.run(R"({"count_points":{"collection_name":"c"}})"), R"({"count":60})");
    fake_clock().now_us += 9 * kSecondUs + 1000;
    EXPECT_EQ(database.run({pairs("c", 0, 20), {}}),
              "GRAPE_E_BUSY: write_rate_limit: the request needs 20 tokens, but strict mode has 9 "
              "left; try again in 11 s");
    fake_clock().now_us += 11 * kSecondUs;
    EXPECT_FALSE(is_refused(database.run({pairs("c", 0, 20), {}})));
    fake_clock().now_us += 600 * kSecondUs;
    EXPECT_FALSE(is_refused(database.run({pairs("c", 0, 60), {}})));
    EXPECT_TRUE(is_error(database.run({pairs("c", 0, 1), {}}), "GRAPE_E_BUSY"));
}

TEST(StrictMode, a_debt_of_changes_lasts_until_it_is_paid) {
    constexpr uint64_t kMinuteUs = 60'000'000;
    TestDatabase database;
    make_pairs_collection(database, "c");
    database.run(R"({"update_collection":{"collection_name":"c","change_feed_commits":9}})");
    set_limits(database, R"("enabled":true,"changes_rate_limit":10,"read_rate_limit":1)");
    const std::string position =
        database.ask<reply::ChangesReply>(request::GetChanges{"c"}).position;
    database.run({pairs("c", 0, 40), {}});
    const request::Request changes = {request::GetChanges{"c", {}, position}, {}};
    EXPECT_FALSE(is_refused(database.run(changes)));
    fake_clock().now_us += 2 * kMinuteUs;
    // This makes a new bucket, and old ones are removed then.
    EXPECT_EQ(database.run(R"({"count_points":{"collection_name":"c"}})"), R"({"count":40})");
    EXPECT_EQ(database.run(changes),
              "GRAPE_E_BUSY: changes_rate_limit: the request needs 1 tokens, but strict mode has 0 "
              "left; try again in 66 s");
    fake_clock().now_us += 2 * kMinuteUs;
    EXPECT_FALSE(is_refused(database.run(changes)));
}

}  // namespace
}  // namespace grape::engine
