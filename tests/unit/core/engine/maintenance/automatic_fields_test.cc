// Tests automatic payload indexes: when they are created, of which type, and that they change no
// reply.
#include "core/engine/maintenance/automatic_fields.h"
#include "core/reply/reply_json.h"

#include <chrono>
#include <thread>

#include "tests/support/wait_until.h"
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine::maintenance {
namespace {

snapshot::Sizes eager_sizes() {
    snapshot::Sizes sizes;
    sizes.automatic_reads_min = 20;
    return sizes;
}

// Creates 100 points with a keyword, an integer, a real number, a text, and a field of mixed types.
void fill(TestDatabase& database) {
    make_pairs_collection(database, "a");
    std::string points;
    for (int i = 0; i < 100; ++i) {
        points +=
            base::cat(i == 0 ? "" : ",", R"({"id":)", i, R"(,"vector":[1,2],"payload":{"w":"w)",
                      i % 7, R"(","n":)", i % 9, R"(,"r":)", i % 2 == 0 ? "0.5" : "3",
                      R"(,"mixed":)", i % 2 == 0 ? "\"x\"" : "1", R"(,"t":"some words"}})");
    }
    database.run(base::cat(R"({"upsert_points":{"collection_name":"a","points":[)", points, "]}}"));
}

std::string count_of(TestDatabase& database, std::string_view condition) {
    return database.run(
        base::cat(R"({"count_points":{"collection_name":"a","filter":{"must":)", condition, "}}}"));
}

std::map<std::string, reply::CollectionInfo::FieldInfo> fields_of(TestDatabase& database) {
    std::map<std::string, reply::CollectionInfo::FieldInfo> out;
    for (const auto& each :
         database.ask<reply::CollectionInfo>(request::GetCollection{"a"}).fields) {
        out[each.path] = each;
    }
    return out;
}

void ask_often(TestDatabase& database, std::string_view condition) {
    for (int i = 0; i < 6; ++i) count_of(database, condition);
}

TEST(AutomaticFields, come_after_filters_that_read_many_payloads) {
    TemporaryDirectory directory;
    TestDatabase database(directory.file("db"), eager_sizes(), true);
    fill(database);
    const uint64_t commits =
        database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).last_commit;
    const std::vector<std::tuple<std::string, std::string, index::field::FieldKind>> kCases = {
        {"w", R"({"key":"w","match":{"value":"w3"}})", index::field::FieldKind::keyword},
        {"n", R"({"key":"n","range":{"gt":4}})", index::field::FieldKind::integer},
        {"r", R"({"key":"r","range":{"gt":1}})", index::field::FieldKind::floating},
    };
    for (const auto& [path, filter, kind] : kCases) {
        const std::string condition = filter;  // some compilers cannot capture `filter`
        const std::string before = count_of(database, condition);
        ask_often(database, condition);
        ASSERT_TRUE(test::wait_until([&] {
            const std::string now = count_of(database, condition);
            EXPECT_EQ(now.substr(0, now.find('}')), before.substr(0, before.find('}')));
            return now.ends_with(R"("payload_reads":0})");
        })) << path;
        const auto field = fields_of(database)[path];
        EXPECT_TRUE(field.schema.automatic);
        EXPECT_EQ(field.schema.kind, kind);
    }
    EXPECT_EQ(database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).last_commit,
              commits + 3);
    EXPECT_NE(
        database.run(R"({"get_collection":{"collection_name":"a"}})").find(R"("automatic":true)"),
        std::string::npos);
    database.reopen();
    EXPECT_TRUE(fields_of(database)["w"].schema.automatic);
    EXPECT_TRUE(count_of(database, std::get<1>(kCases[0])).ends_with(R"("payload_reads":0})"));
    EXPECT_EQ(database.problems(), "");
}

TEST(AutomaticFields, come_after_filters_in_batches_and_prefetches) {
    TestDatabase database("", eager_sizes(), true);
    fill(database);
    EXPECT_TRUE(test::wait_until([&] {
        database.run(R"({"query_batch_points": {"collection_name": "a", "searches": [
            {"query": [1, 2], "filter": {"must": {"key": "w", "match": {"value": "w3"}}}}]}})");
        database.run(R"({"query_points": {"collection_name": "a", "query": [1, 2], "prefetch":
            {"query": [1, 2], "filter": {"must": {"key": "n", "match": {"value": 3}}}}}})");
        return fields_of(database).size() == 2;
    }));
}

TEST(AutomaticFields, come_after_many_filters_that_each_read_few_payloads) {
    TestDatabase database("", eager_sizes(), true);
    fill(database);
    EXPECT_TRUE(test::wait_until([&] {
        const std::string found = count_of(
            database, R"([{"has_id":[1,2,3,4,5,6,7,8,9,10]},{"key":"w","match":{"value":"w3"}}])");
        EXPECT_TRUE(found.ends_with(R"("payload_reads":10})") || !fields_of(database).empty());
        return fields_of(database).contains("w");
    }));
}

// During the pause, unflushed data exceeds the limit at which writers wait. The thread that creates
// the index also does the flushes, so it must not wait for them.
TEST(AutomaticFields, wait_for_the_end_of_a_pause) {
    TemporaryDirectory directory;
    snapshot::Sizes sizes = eager_sizes();
    sizes.unflushed_bytes_max = 100;
    TestDatabase database(directory.file("db"), sizes, true);
    constexpr std::string_view kWord = R"({"key":"w","match":{"value":"w3"}})";
    database.run(R"({"pause_background":{}})");
    fill(database);
    ask_often(database, kWord);
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    EXPECT_TRUE(fields_of(database).empty());
    database.run(R"({"resume_background":{}})");
    EXPECT_TRUE(test::wait_until([&] { return fields_of(database).contains("w"); }));
}

TEST(AutomaticFields, change_no_answer) {
    TestDatabase database("", eager_sizes(), true);
    fill(database);
    const std::string facet = R"({"facet":{"collection_name":"a","key":"w"}})";
    const std::string order =
        R"({"scroll_points":{"collection_name":"a","order_by":"n","limit":3}})";
    const std::string counted = database.run(facet);
    const std::string refused = database.run(order);
    EXPECT_FALSE(is_error(counted, "GRAPE_E")) << counted;
    EXPECT_TRUE(is_error(refused, "GRAPE_E_INVALID")) << refused;
    ask_often(database, R"({"key":"w","match":{"value":"w3"}})");
    ask_often(database, R"({"key":"n","range":{"gt":4}})");
    ASSERT_TRUE(test::wait_until([&] { return fields_of(database).size() == 2; }));
    EXPECT_EQ(database.run(facet), counted);
    EXPECT_EQ(database.run(order), refused);
    // An index that the user creates replaces the automatic one.
    database.run(
        R"({"create_field_index":{"collection_name":"a","field_name":"w","field_schema":"keyword"}})");
    EXPECT_FALSE(fields_of(database)["w"].schema.automatic);
    EXPECT_FALSE(is_error(database.run(facet), "GRAPE_E"));
    EXPECT_EQ(database.problems(), "");
}

// Only the last filter gets an index. Once it exists, the engine has considered the others too.
TEST(AutomaticFields, are_not_made_of_texts_or_of_mixed_values) {
    TestDatabase database("", eager_sizes(), true);
    fill(database);
    for (const std::string_view condition :
         {R"({"key":"t","match":{"text":"words"}})",
          R"({"key":"t","match":{"phrase":"some words"}})",
          R"({"key":"t","match":{"substring":"some"}})", R"({"key":"mixed","match":{"value":"x"}})",
          R"({"key":"nobody","match":{"value":"x"}})", R"({"key":"n","match":{"value":3}})"}) {
        ask_often(database, condition);
    }
    ASSERT_TRUE(test::wait_until([&] { return fields_of(database).contains("n"); }));
    EXPECT_EQ(fields_of(database).size(), 1u);
}

TEST(AutomaticFields, one_that_was_dropped_stays_away) {
    TestDatabase database("", eager_sizes(), true);
    fill(database);
    ask_often(database, R"({"key":"w","match":{"value":"w3"}})");
    ASSERT_TRUE(test::wait_until([&] { return fields_of(database).contains("w"); }));
    database.run(R"({"delete_field_index":{"collection_name":"a","field_name":"w"}})");
    ask_often(database, R"({"key":"w","match":{"value":"w3"}})");
    ask_often(database, R"({"key":"n","match":{"value":3}})");
    ASSERT_TRUE(test::wait_until([&] { return fields_of(database).contains("n"); }));
    EXPECT_FALSE(fields_of(database).contains("w"));
}

TEST(AutomaticFields, are_switched_off_with_the_option_and_without_background_work) {
    for (const bool background : {false, true}) {
        OpenOptions options;
        options.background = background;
        options.automatic_fields = !background;
        options.sizes = eager_sizes();
        auto database = Database::open(options);
        ASSERT_TRUE(database.ok());
        const auto run = [&](std::string_view json) {
            const auto request = request::decode::decode_request_json(json, {});
            EXPECT_TRUE(request.ok());
            const auto reply = (*database)->execute(*request);
            EXPECT_TRUE(reply.ok());
            return reply::encode_reply_json(*reply);
        };
        run(R"({"create_collection":{"collection_name":"a","vectors":{"size":2,"distance":"Euclid"}}})");
        for (int i = 0; i < 60; ++i) {
            run(base::cat(R"({"upsert_points":{"collection_name":"a","points":[{"id":)", i,
                          R"(,"vector":[1,2],"payload":{"n":1}}]}})"));
        }
        for (int i = 0; i < 20; ++i) {
            const std::string reply = run(R"({"count_points":{"collection_name":"a","filter":
                {"must":{"key":"n","match":{"value":1}}}}})");
            EXPECT_NE(reply.find(R"("payload_reads":60)"), std::string::npos) << reply;
        }
        EXPECT_TRUE((*database)->close().ok());
    }
}

}  // namespace
}  // namespace grape::engine::maintenance
