// Tests the results and errors of grape.hpp, linked with libgrape.so.
#include <gtest/gtest.h>

#include <array>
#include <grape.hpp>
#include <string>
#include <type_traits>
#include <vector>

#include "tests/support/temporary_directory.h"

namespace {

static_assert(!std::is_copy_constructible_v<grape::Database>);
static_assert(std::is_nothrow_move_constructible_v<grape::Database>);
static_assert(!std::is_copy_constructible_v<grape::Buffer>);

grape::Database open_memory() {
    grape::OpenOptions options;
    options.in_memory = true;
    auto db = grape::Database::open("", options);
    EXPECT_TRUE(db.ok()) << db.error().message;
    return std::move(db).value();
}

TEST(GrapeHpp, finds_the_nearest_points) {
    grape::Database db = open_memory();
    ASSERT_TRUE(db.create_collection("places", 3, grape::Distance::cosine));
    ASSERT_TRUE(db.upsert("places", {1, 2}, {1, 0, 0, 0, 1, 0}, 3, {R"({"a": 1})", "{}"}));
    const std::array<float, 3> query{0.9f, 0.1f, 0};
    const auto hits = db.search("places", query, 5);
    ASSERT_TRUE(hits) << hits.error().message;
    ASSERT_EQ(hits->size(), 2u);
    EXPECT_EQ((*hits)[0].id, 1u);
    EXPECT_GT((*hits)[0].score, (*hits)[1].score);
    EXPECT_EQ(db.get("places", 1).value(), R"({"a":1})");
    EXPECT_EQ(db.count("places").value(), 2u);
    ASSERT_TRUE(db.delete_points("places", {1}));
    EXPECT_EQ(db.count("places").value(), 1u);
    EXPECT_TRUE(db.flush());
    EXPECT_TRUE(db.delete_collection("places"));
    EXPECT_TRUE(db.close());
}

TEST(GrapeHpp, refuses_names_with_a_zero_byte) {
    grape::Database db = open_memory();
    ASSERT_TRUE(db.create_collection("a", 1, grape::Distance::dot));
    const std::string name("a\0b", 3);
    for (const grape::Error& error :
         {db.upsert(name, {1}, {1}, 1).error(), db.search(name, {1}, 1).error(),
          db.get(name, 1).error(), db.count(name).error(), db.delete_points(name, {1}).error(),
          db.delete_collection(name).error(),
          db.create_collection(name, 1, grape::Distance::dot).error(), db.backup(name).error(),
          grape::Database::open(name).error()}) {
        EXPECT_TRUE(error.message.find("zero byte") != std::string::npos) << error.message;
    }
    EXPECT_EQ(db.count("a").value(), 0u);
}

TEST(GrapeHpp, embedders_turn_texts_into_vectors) {
    grape::Database db = open_memory();
    ASSERT_TRUE(db.create_collection("notes", 2, grape::Distance::dot));
    bool fails = false;
    ASSERT_TRUE(db.register_embedder(
        "sizes", [&fails](const grape::Texts& texts) -> grape::Result<grape::Vectors> {
            if (fails) throw std::runtime_error("out of order");
            grape::Vectors vectors;
            for (const std::string_view text : texts.texts) {
                vectors.push_back({static_cast<float>(text.size()), texts.is_query ? 1.0f : 0.0f});
            }
            return vectors;
        }));
    const char upsert[] = R"({"upsert_points": {"collection_name": "notes", "points": [
        {"id": 1, "vector": {"text": "oak", "model": "sizes"}},
        {"id": 2, "vector": {"text": "elder", "model": "sizes"}}]}})";
    const auto written = db.request_json(upsert);
    ASSERT_TRUE(written) << written.error().message;
    EXPECT_EQ(db.search("notes", {1, 1}, 1)->at(0).score, 5.0f);
    fails = true;
    const auto refused = db.request_json(upsert);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().message, "points[0].vector: model 'sizes': out of order");
}

TEST(GrapeHpp, gives_errors_as_values) {
    grape::Database db = open_memory();
    const auto count = db.count("nowhere");
    ASSERT_FALSE(count);
    EXPECT_EQ(count.error().status, GRAPE_E_NOT_FOUND);
    EXPECT_EQ(count.error().detail, GRAPE_DETAIL_COLLECTION);
    EXPECT_STREQ(count.error().name(), "GRAPE_E_NOT_FOUND");
    EXPECT_FALSE(count.error().retryable());
    EXPECT_NE(count.error().message.find("nowhere"), std::string::npos);
    const auto wrong = db.upsert("places", {1, 2}, {1, 0, 0}, 3);
    ASSERT_FALSE(wrong);
    EXPECT_EQ(wrong.error().status, GRAPE_E_INVALID);
    const auto huge = db.search("places", {1, 0, 0}, static_cast<std::size_t>(-1));
    ASSERT_FALSE(huge);
    EXPECT_EQ(huge.error().status, GRAPE_E_LIMIT);
    const auto missing = grape::Database::open("");
    ASSERT_FALSE(missing);
    EXPECT_EQ(missing.error().status, GRAPE_E_INVALID);
}

TEST(GrapeHpp, a_missing_value_throws_its_error) {
    grape::Database db = open_memory();
    try {
        db.count("nowhere").value();
        FAIL() << "no exception";
    } catch (const grape::Exception& exception) {
        EXPECT_EQ(exception.error().status, GRAPE_E_NOT_FOUND);
        EXPECT_NE(std::string(exception.what()).find("GRAPE_E_NOT_FOUND: "), std::string::npos);
    }
    const auto missing = db.get("nowhere", 1);
    EXPECT_THROW(static_cast<void>(*missing), grape::Exception);
    EXPECT_THROW(static_cast<void>(missing->size()), grape::Exception);
}

TEST(GrapeHpp, creates_a_collection_if_it_does_not_exist) {
    grape::Database db = open_memory();
    const auto create = [&db](std::uint32_t dim, std::uint32_t flags) {
        return db.create_collection("places", dim, grape::Distance::dot, flags).error().status;
    };
    EXPECT_EQ(create(3, grape::if_not_exists), GRAPE_OK);
    EXPECT_EQ(create(3, grape::if_not_exists), GRAPE_OK);
    EXPECT_EQ(create(3, 0), GRAPE_E_EXISTS);
    EXPECT_EQ(create(4, grape::if_not_exists), GRAPE_E_EXISTS);
}

// Points 0 to 9 have the year 1990 + id. Even points have a kind, point 9 has no payload.
class GrapeHppFilter : public testing::Test {
  protected:
    void SetUp() override {
        ASSERT_TRUE(db_.create_collection("films", 2, grape::Distance::euclid));
        std::vector<std::uint64_t> ids;
        std::vector<float> vectors;
        std::vector<std::string> payloads;
        for (std::uint64_t id = 0; id < 10; id++) {
            ids.push_back(id);
            vectors.insert(vectors.end(), {static_cast<float>(id), 0});
            const std::string kind = id % 2 == 0 ? R"(, "kind": "a \"}]{[ \u0001 b")" : "";
            payloads.push_back(R"({"year": )" + std::to_string(1990 + id) + R"(, "score": )" +
                               std::to_string(id) + ".5" + kind + "}");
        }
        payloads.back() = "{}";
        ASSERT_TRUE(db_.upsert("films", ids, vectors, 2, payloads));
    }

    // Returns the ids of the matching points as text, in ascending order.
    std::string matching(const grape::Filter& filter) {
        grape::SearchOptions options;
        options.filter = filter;
        const auto hits = db_.search("films", {0, 0}, options);
        EXPECT_TRUE(hits) << filter.json() << ": " << hits.error().message;
        EXPECT_EQ(db_.count("films", filter).value(), hits->size());
        std::string ids;
        for (const grape::Hit& hit : *hits) ids += std::to_string(hit.id);
        return ids;
    }

    grape::Database db_ = open_memory();
    const std::string kind_ = "a \"}]{[ \x01 b";
};

TEST_F(GrapeHppFilter, each_condition_selects_its_points) {
    using grape::field;
    using grape::Filter;
    EXPECT_EQ(matching({}), "0123456789");
    EXPECT_EQ(matching(Filter().must(field("year") == 1993)), "3");
    EXPECT_EQ(matching(Filter().must(field("kind") == kind_)), "02468");
    EXPECT_EQ(matching(Filter().must(field("kind") != kind_)), "13579");
    EXPECT_EQ(matching(Filter().must(field("year").any_of({1991, 1995, 2050}))), "15");
    EXPECT_EQ(matching(Filter().must(field("kind").any_of({"x", kind_.c_str()}))), "02468");
    EXPECT_EQ(matching(Filter().must(field("year") < 1992)), "01");
    EXPECT_EQ(matching(Filter().must(field("year") <= 1992)), "012");
    EXPECT_EQ(matching(Filter().must(field("score") > 6.5)), "78");
    EXPECT_EQ(matching(Filter().must(field("score") >= 6.5f)), "678");
    EXPECT_EQ(matching(Filter().must(field("year").is_empty())), "9");
    EXPECT_EQ(matching(Filter().must(grape::Condition(R"({"has_id": [4, 2]})"))), "24");
}

TEST_F(GrapeHppFilter, clauses_can_be_combined_and_nested) {
    using grape::field;
    using grape::Filter;
    const Filter early = Filter().must(field("year") < 1995).must(field("year") > 1990);
    EXPECT_EQ(matching(early), "1234");
    EXPECT_EQ(matching(Filter(early).must_not(field("kind") == kind_)), "13");
    EXPECT_EQ(matching(Filter().should(early).should(field("year") == 1998)), "12348");
    EXPECT_EQ(matching(Filter().must_not(early).must(field("kind") == kind_)), "068");
}

TEST_F(GrapeHppFilter, hits_have_their_payloads_on_request) {
    grape::SearchOptions options;
    options.limit = 3;
    options.filter.must(grape::field("year") >= 1998);
    EXPECT_EQ(db_.search("films", {9, 0}, options).value().at(0).payload, "");
    options.filter = {};
    options.payload = true;
    const std::vector<grape::Hit> hits = db_.search("films", {9, 0}, options).value();
    ASSERT_EQ(hits.size(), 3u);
    EXPECT_EQ(hits[0].payload, "{}");
    EXPECT_EQ(hits[1].payload, db_.get("films", 8).value());
    EXPECT_NE(hits[1].payload.find(R"("kind":"a \"}]{[)"), std::string::npos) << hits[1].payload;
    EXPECT_EQ(hits[2].payload, R"({"score":7.5,"year":1997})");
}

TEST(GrapeHpp, runs_requests_in_json_with_blobs) {
    grape::Database db = open_memory();
    ASSERT_TRUE(db.create_collection("places", 2, grape::Distance::dot));
    const std::vector<float> vectors{1, 2, 3, 4};
    const std::vector<std::uint64_t> ids{10, 20};
    const std::vector<grape_blob> blobs{grape::blob(ids), grape::blob(vectors, 2)};
    const auto reply = db.request_json(
        R"({"upsert_points": {"collection_name": "places",
            "batch": {"ids": {"blob": 0}, "vectors": {"blob": 1}}}})",
        blobs);
    ASSERT_TRUE(reply) << reply.error().message;
    EXPECT_EQ(reply->view().substr(0, 10), R"({"result":)");
    EXPECT_EQ(db.search("places", {1, 1}, 1).value()[0].id, 20u);
}

TEST(GrapeHpp, refuses_a_blob_with_an_incomplete_row) {
    grape::Database db = open_memory();
    ASSERT_TRUE(db.create_collection("places", 2, grape::Distance::dot));
    const std::vector<float> vectors{1, 2, 3};
    const auto reply = db.request_json(
        R"({"upsert_points": {"collection_name": "places",
            "batch": {"ids": [1], "vectors": {"blob": 0}}}})",
        {grape::blob(vectors, 2)});
    EXPECT_EQ(reply.error().status, GRAPE_E_INVALID) << reply.error().message;
}

TEST(GrapeHpp, refuses_an_empty_key) {
    grape::test::TemporaryDirectory directory;
    const std::string path = directory.path() + "/db";
    const std::string message = "key: must not be empty";
    grape::OpenOptions options;
    options.key = "";
    EXPECT_EQ(grape::Database::open(path, options).error().message, message);
    grape::BackupOptions backup;
    backup.key = "";
    EXPECT_EQ(open_memory().backup(path, backup).error().message, message);
    ASSERT_TRUE(grape::Database::open(path));
    EXPECT_EQ(grape::Database::salvage(path, "", "").error().message, message);
    EXPECT_TRUE(grape::Database::salvage(path, ""));
}

TEST(GrapeHpp, a_backup_opens_with_the_same_points) {
    grape::test::TemporaryDirectory directory;
    grape::Database db = open_memory();
    ASSERT_TRUE(db.create_collection("places", 2, grape::Distance::dot));
    ASSERT_TRUE(db.upsert("places", {7}, {1, 2}, 2, {R"({"a": 1})"}));
    const std::string path = directory.path() + "/copy";
    const auto copied = db.backup(path);
    ASSERT_TRUE(copied) << copied.error().message;
    EXPECT_EQ(db.backup(path).error().status, GRAPE_E_EXISTS);
    grape::Database copy = grape::Database::open(path).value();
    EXPECT_EQ(copy.get("places", 7).value(), R"({"a":1})");
}

TEST(GrapeHpp, passes_signed_and_unsigned_bytes) {
    grape::Database db = open_memory();
    ASSERT_TRUE(db.create_collection("places", 1, grape::Distance::dot));
    ASSERT_TRUE(db.upsert("places", {1}, {1}, 1));
    const auto search = [&](const grape_blob& query) {
        const std::vector<grape_blob> blobs = {query};
        const auto reply = db.request_json(
            R"({"query_points": {"collection_name": "places", "query": {"blob": 0}}})", blobs);
        return std::string(reply.value().view());
    };
    const std::vector<std::int8_t> with_sign{-56};
    const std::vector<std::uint8_t> without{200};
    EXPECT_NE(search(grape::int8_blob(with_sign, 1)).find("-56"), std::string::npos);
    EXPECT_NE(search(grape::uint8_blob(without, 1)).find("200"), std::string::npos);
}

TEST(GrapeHpp, a_closed_database_says_so) {
    grape::Database db = open_memory();
    ASSERT_TRUE(db.close());
    EXPECT_EQ(db.count("places").error().status, GRAPE_E_CLOSED);
    EXPECT_EQ(db.close().error().status, GRAPE_E_CLOSED);
}

TEST(GrapeHpp, a_moved_database_is_closed_once) {
    grape::Database db = open_memory();
    grape_db* handle = db.handle();
    {
        grape::Database moved = std::move(db);
        EXPECT_EQ(db.handle(), nullptr);
        EXPECT_EQ(moved.handle(), handle);
        EXPECT_FALSE(db.flush());
    }
    grape_error error = GRAPE_ERROR_INIT;
    EXPECT_EQ(grape_flush(handle, &error), GRAPE_E_CLOSED);
}

}  // namespace
