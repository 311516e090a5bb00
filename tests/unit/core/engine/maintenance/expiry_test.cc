// Tests that points are deleted when the date in the collection's `ttl_field` has passed, and no
// others. The clock stands still unless a test moves it.
#include "core/engine/maintenance/expiry.h"

#include <random>
#include <set>

#include "core/engine/write/write_fields.h"
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine::maintenance {
namespace {

constexpr uint64_t kHourMs = 3600 * 1000;

// FakeClock starts at 2023-11-14T22:13:20Z.
class ExpiryTest : public testing::Test {
  public:
    ExpiryTest() { fake_clock().wall = 1'700'000'000'000; }
    ~ExpiryTest() override { fake_clock().wall = 1'700'000'000'000; }

    static void make(TestDatabase& database,
                     const std::string& settings = R"("ttl_field": "until")") {
        const std::string made = database.run(base::cat(
            R"({"create_collection": {"collection_name": "c", "vectors": {}, )", settings, "}}"));
        EXPECT_TRUE(is_done(made)) << made;
    }
    static bool is_done(const std::string& reply) { return reply.starts_with("true"); }
    static void put(TestDatabase& database, uint64_t id, const std::string& until) {
        database.run(base::cat(R"({"upsert_points": {"collection_name": "c", "points": [{"id": )",
                               id, R"(, "payload": {"until": )", until, "}}]}}"));
    }
    static std::set<uint64_t> ids(TestDatabase& database) {
        request::ScrollPoints all;
        all.collection = "c";
        all.limit = 100'000;
        std::set<uint64_t> out;
        for (const auto& point : database.ask<reply::ScrollReply>(all).points) {
            out.insert(point.id.as_number());
        }
        return out;
    }
    static void optimize(TestDatabase& database) {
        const std::string reply = database.run(R"({"optimize": {"collection_name": "c"}})");
        EXPECT_TRUE(is_done(reply)) << reply;
    }
};

TEST_F(ExpiryTest, deletes_what_has_passed_and_nothing_else) {
    TestDatabase database;
    make(database);
    const std::vector<std::pair<std::string, bool>> values = {
        {R"("2023-11-14T22:00:00Z")", true},
        {R"("2023-11-14")", true},
        {R"("2023-11-14T23:00:00+02:00")", true},  // 21:00 UTC
        {R"("2023-11-14T22:13:20Z")", true},       // exactly now
        {R"("2023-11-14T22:13:21Z")", false},
        {R"("2024-01-01T00:00:00Z")", false},
        {R"(["2024-01-01", "2023-01-01"])", true},  // the earliest date counts
        {R"(["2024-01-01", "2025-01-01"])", false},
        {R"([])", false},
        {"null", false},
        {R"("2023-11-14T10:13:20")", true},  // has just passed in the latest zone
        {R"("2023-11-14T10:13:21")", false},
    };
    std::set<uint64_t> left;
    for (uint64_t id = 0; id < values.size(); ++id) {
        put(database, id, values[id].first);
        if (!values[id].second) left.insert(id);
    }
    database.run(R"({"upsert_points": {"collection_name": "c", "points": [{"id": 99}]}})");
    left.insert(99);
    optimize(database);
    EXPECT_EQ(ids(database), left);
    fake_clock().wall += 24 * 365 * kHourMs;  // 2024-11-13
    optimize(database);
    for (const uint64_t id : {4u, 5u, 7u, 11u}) left.erase(id);
    EXPECT_EQ(ids(database), left);
}

TEST_F(ExpiryTest, keeps_copied_points_whose_values_are_no_dates) {
    TestDatabase database;
    make(database);
    request::UpsertPoints upsert;
    upsert.collection = "c";
    for (const char* until :
         {"1", "1600000000", R"("yesterday")", R"({"at": "2023-01-01"})", "true"}) {
        request::PointInput& point = upsert.points.emplace_back();
        point.id = payload::PointId::number(upsert.points.size());
        point.payload = *payload::encode_payload_text(base::cat(R"({"until": )", until, "}"), "");
    }
    EXPECT_EQ(database.database().execute({upsert, {}}).status().code(), base::Code::invalid);
    EXPECT_TRUE(database.database().execute({.body = upsert, .write = {}, .is_copy = true}).ok());
    optimize(database);
    EXPECT_EQ(ids(database).size(), upsert.points.size());
}

// Random times, deletions and reopenings, compared with a map.
TEST_F(ExpiryTest, agrees_with_a_map) {
    constexpr uint64_t kSeed = 20261223;
    SCOPED_TRACE(kSeed);
    storage::TemporaryDirectory directory;
    TestDatabase database(directory.file("db"));
    make(database);
    std::mt19937_64 random(kSeed);
    std::map<uint64_t, uint64_t> expires_ms;
    for (int round = 0; round < 60; ++round) {
        for (int i = 0; i < 20; ++i) {
            const uint64_t id = random() % 300;
            const uint64_t hour = random() % 24;
            expires_ms[id] = 1'700'006'400'000 + hour * kHourMs;  // 2023-11-15, midnight
            put(database, id,
                base::cat(R"("2023-11-15T)", hour < 10 ? "0" : "", hour, R"(:00:00Z")"));
        }
        if (random() % 4 == 0) fake_clock().wall += random() % (3 * kHourMs);
        if (random() % 8 == 0) database.reopen();
        if (random() % 8 == 0) database.run(R"({"flush": {}})");
        optimize(database);
        std::erase_if(expires_ms,
                      [](const auto& each) { return each.second <= fake_clock().wall; });
        std::set<uint64_t> expected;
        for (const auto& [id, time] : expires_ms) expected.insert(id);
        ASSERT_EQ(ids(database), expected) << "round " << round;
    }
    EXPECT_EQ(database.problems(), "");
}

TEST_F(ExpiryTest, deletes_many_points_in_several_commits) {
    TestDatabase database;
    make(database);
    request::UpsertPoints many;
    many.collection = "c";
    const auto payload = base::parse_json(R"({"until": "2023-01-01"})");
    for (uint64_t id = 0; id < 3500; ++id) {
        request::PointInput& point = many.points.emplace_back();
        point.id = payload::PointId::number(id);
        point.payload = payload::encode_payload_value(*payload);
    }
    const uint64_t before = database.ask<reply::WriteReply>(many).commit;
    optimize(database);
    EXPECT_TRUE(ids(database).empty());
    EXPECT_EQ(database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).last_commit,
              before + 4);
}

TEST_F(ExpiryTest, can_be_set_changed_and_removed) {
    TestDatabase database;
    make(database, R"("metadata": {})");
    put(database, 1, R"("2023-01-01")");
    optimize(database);
    EXPECT_EQ(ids(database).size(), 1u);
    const auto update = [&](const std::string& field) {
        return database.run(base::cat(
            R"({"update_collection": {"collection_name": "c", "ttl_field": ")", field, R"("}})"));
    };
    const auto info = [&] {
        return database.run(R"({"get_collection": {"collection_name": "c"}})");
    };
    EXPECT_TRUE(is_done(update("other")));
    EXPECT_NE(info().find(R"("ttl_field":"other")"), std::string::npos);
    optimize(database);
    EXPECT_EQ(ids(database).size(), 1u);
    EXPECT_TRUE(is_done(update("")));
    EXPECT_EQ(info().find("ttl_field"), std::string::npos);
    EXPECT_TRUE(is_done(update("until")));
    optimize(database);
    EXPECT_TRUE(ids(database).empty());
    EXPECT_TRUE(is_error(update("a["), "GRAPE_E_INVALID")) << update("a[");
}

TEST_F(ExpiryTest, needs_a_datetime_index) {
    TestDatabase database;
    make(database);
    const auto run = [&](const std::string& operation, const std::string& more) {
        return database.run(
            base::cat(R"({")", operation, R"(": {"collection_name": "c", )", more, "}}"));
    };
    EXPECT_TRUE(is_error(run("delete_field_index", R"("field_name": "until")"), "GRAPE_E_INVALID"));
    const std::string keyword = R"("field_name": "until", "field_schema": "keyword")";
    EXPECT_TRUE(is_error(run("create_field_index", keyword), "GRAPE_E_INVALID"));
    EXPECT_TRUE(is_done(run("update_collection", R"("ttl_field": "")")));
    EXPECT_FALSE(is_error(run("create_field_index", keyword), "GRAPE_E_"));
    EXPECT_TRUE(is_error(run("update_collection", R"("ttl_field": "until")"), "GRAPE_E_INVALID"));
}

void expire_by_until(EngineParts& parts) {
    request::UpdateCollection update;
    update.collection = "points";
    update.ttl_field = "until";
    commit::Change change;
    change.apply = [&](commit::StagedCommit& staged) {
        GRAPE_TRY(write::apply_update(staged, update));
        std::vector<uint64_t> old_files;
        return write::require_ttl_index(staged, update.collection, &old_files);
    };
    ASSERT_TRUE(parts.commit_queue->run(change).ok());
}

std::string payload_until(std::string_view date) {
    return payload::encode_payload_value(
        *base::parse_json(base::cat(R"({"until": ")", date, "\"}")));
}

// Between the search and the deletion, another writer changes the time of a point.
TEST_F(ExpiryTest, checks_the_time_again_when_it_deletes) {
    EngineParts parts;
    expire_by_until(parts);
    ASSERT_TRUE(parts.run(pairs("points", 1, 2, payload_until("2023-01-01"))).ok());
    Expiry expiry(parts.services(), [&](const request::DeletePoints& points, const std::string&) {
        GRAPE_TRY(parts.run(pairs("points", 1, 1, payload_until("2025-01-01"))));
        return parts.run(points);
    });
    ASSERT_TRUE(expiry.delete_all().ok());
    EXPECT_EQ(parts.versions(), (std::map<uint64_t, uint64_t>{{1, 2}}));
}

TEST_F(ExpiryTest, waits_after_a_failure_even_if_one_search_does_not_find_all_points) {
    EngineParts parts;
    expire_by_until(parts);
    ASSERT_TRUE(parts.run(pairs("points", 0, 100'001, payload_until("2023-01-01"))).ok());
    Expiry expiry(parts.services(), [](const request::DeletePoints&, const std::string&) {
        return Status::make_io("the disk is broken");
    });
    EXPECT_TRUE(expiry.delete_some());
    EXPECT_FALSE(expiry.delete_some());
}

TEST_F(ExpiryTest, happens_in_the_background) {
    TestDatabase database("", {}, true);
    make(database);
    put(database, 1, R"("2023-11-15T00:00:00Z")");
    fake_clock().wall += 2 * kHourMs;
    uint64_t id = 2;
    const bool deleted = test::wait_until([&] {
        fake_clock().now_us += 20'000'000;
        put(database, id++, "null");  // wakes the background thread
        return !ids(database).contains(1);
    });
    EXPECT_TRUE(deleted);
}

}  // namespace
}  // namespace grape::engine::maintenance
