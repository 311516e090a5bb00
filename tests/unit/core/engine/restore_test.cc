// Tests Database::restore_collection().
#include <thread>

#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine {
namespace {

std::string settings_of(TestDatabase& database, const std::string& name) {
    const std::string info = database.run({request::GetCollection{name}, {}});
    const size_t from = info.find(R"("config")");
    return info.substr(from, info.find(R"("grape")") - from);
}

// Returns the points without their versions.
std::string points_without_versions(TestDatabase& database, const std::string& name) {
    request::ScrollPoints all;
    all.collection = name;
    all.limit = 100'000;
    all.with_vectors.kind = request::WithVectors::Kind::all;
    reply::ScrollReply page = database.ask<reply::ScrollReply>(all);
    for (reply::ReplyPoint& point : page.points) point.version = 0;
    return reply::encode_reply_json({page, 0});
}

uint64_t count_of(TestDatabase& database, const std::string& name) {
    return database.ask<reply::CountReply>(request::CountPoints{name}).count;
}

TEST(Restore, replaces_settings_and_points_and_keeps_aliases) {
    TestDatabase source;
    source.run(
        R"({"create_collection":{"collection_name":"old","metadata":{"a":1},"vectors":{)"
        R"("":{"size":2,"distance":"Euclid"},"half":{"size":3,"distance":"Cosine","datatype":"float16"},)"
        R"("parts":{"size":2,"distance":"Dot","datatype":"uint8","multivector_config":{"comparator":"max_sim"}}},)"
        R"("sparse_vectors":{"words":{"modifier":"idf"}}}})");
    source.run({pairs("old", 0, 5000), {}});
    source.run(
        R"({"upsert_points":{"collection_name":"old","points":[{"id":"text","payload":{"n":1.0},"vector":{)"
        R"("half":[1,2,3],"parts":[[1,2],[3,4]],"words":{"indices":[7],"values":[0.5]}}},{"id":"empty"}]}})");
    source.run(
        R"({"create_field_index":{"collection_name":"old","field_name":"n","field_schema":"float"}})");
    source.run(
        R"({"update_collection":{"collection_name":"old","strict_mode_config":{"enabled":true,"upsert_max_batchsize":1}}})");
    ASSERT_EQ(count_of(source, "old"), 5002u);

    const TemporaryDirectory directory;
    TestDatabase target(directory.path() + "/db");
    make_pairs_collection(target, "c");
    target.run({pairs("c", 9000, 10), {}});
    target.run(
        R"({"update_aliases":{"actions":[{"create_alias":{"collection_name":"c","alias_name":"a"}}]}})");
    EXPECT_EQ(target.database().restore_collection(source.database(), {"old", "a"}).code(),
              base::Code::invalid);
    for (int last = 0; last < 13; last += 4) {
        const auto cancel = [steps = last]() mutable {
            return steps-- > 0 ? base::Status() : base::Status::make_cancelled("stop");
        };
        EXPECT_EQ(
            target.database().restore_collection(source.database(), {"old", "c", cancel}).code(),
            base::Code::cancelled);
    }
    EXPECT_EQ(count_of(target, "a"), 10u);
    ASSERT_TRUE(target.database().restore_collection(source.database(), {"old", "c"}).ok());
    for (int reopened = 0; reopened < 2; ++reopened, target.reopen()) {
        expect_same(points_without_versions(target, "a"), points_without_versions(source, "old"));
        expect_same(settings_of(target, "c"), settings_of(source, "old"));
        EXPECT_EQ(target.run({request::GetCollections{}, {}}), R"({"collections":[{"name":"c"}]})");
        EXPECT_EQ(target.problems(), "");
    }
}

TEST(Restore, readers_and_backups_see_the_old_or_the_new_collection) {
    TestDatabase source;
    make_pairs_collection(source, "c");
    source.run({pairs("c", 0, 30'000), {}});
    const TemporaryDirectory directory;
    TestDatabase target(directory.path() + "/db", {}, true);
    make_pairs_collection(target, "c");
    target.run({pairs("c", 0, 10), {}});
    std::atomic<bool> is_done = false;
    std::thread restorer([&] {
        EXPECT_TRUE(target.database().restore_collection(source.database(), {"c", "c"}).ok());
        is_done = true;
    });
    for (int copies = 0; !is_done; ++copies) {
        const uint64_t count = count_of(target, "c");
        EXPECT_TRUE(count == 10 || count == 30'000) << count;
        EXPECT_EQ(target.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).collections, 1u);
        const std::string path = base::cat(directory.path(), "/copy", copies);
        EXPECT_TRUE(target.database().back_up({path, "", nullptr, nullptr}).ok());
        TestDatabase copy(path);
        EXPECT_EQ(copy.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).points,
                  count_of(copy, "c"));
    }
    restorer.join();
    EXPECT_EQ(count_of(target, "c"), 30'000u);
}

TEST(Restore, opening_deletes_a_partly_restored_collection) {
    const TemporaryDirectory directory;
    TestDatabase database(directory.path() + "/db");
    request::CreateCollection create;
    create.collection = "/restoring";  // no decoder accepts this name
    database.run({create, {}});
    const request::CollectionExists exists{create.collection};
    EXPECT_TRUE(database.ask<reply::ExistsReply>(exists).exists);
    database.reopen();
    EXPECT_FALSE(database.ask<reply::ExistsReply>(exists).exists);
}

}  // namespace
}  // namespace grape::engine
