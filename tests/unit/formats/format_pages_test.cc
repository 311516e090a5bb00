// Compares the examples in docs/formats/ byte by byte with the files of a newly written database.
// tests/unit/storage/env/format_page_test.cc does the same for directory.md and store_files.md.
#include <gtest/gtest.h>

#include "core/base/json.h"
#include "core/payload/payload.h"
#include "storage/record_codec.h"
#include "storage/row_set.h"
#include "tests/support/format_page.h"
#include "tests/unit/formats/example_database.h"
#include "tests/unit/source_root.h"

namespace grape::engine {
namespace {

using storage::ShardKey;
using storage::Tree;
using testing_support::expect_dump;

constexpr ShardKey kWords{1, 0};

std::string page(const std::string& name) {
    return source_root() + "/docs/formats/" + name;
}

const ExampleDatabase& example() {
    static const ExampleDatabase database;
    return database;
}

payload::PointId text_id(std::string_view text) {
    auto id = payload::PointId::from_text(text);
    EXPECT_TRUE(id.ok());
    return std::move(id).value();
}

// Returns the content of a blob file that has one page of content.
std::string content_of(const std::string& name) {
    constexpr size_t kPage = 4096;
    const std::string bytes = example().file(name);
    EXPECT_GT(bytes.size(), 3 * kPage);
    return bytes.substr(kPage, base::load_le<uint64_t>(bytes.data() + bytes.size() - 56));
}

TEST(FormatPages, show_keys) {
    const std::string uuid = "6f9619ff-8b86-d011-b42d-00c04fc964ff";
    const std::pair<const char*, std::string> keys[] = {
        {"settings", storage::settings_key()},
        {"collection", storage::collection_key(1)},
        {"dropped", storage::deleted_collection_key(2)},
        {"alias", storage::alias_key("dictionary")},
        {"commit", storage::commit_key(6)},
        {"id number", storage::id_key(kWords, payload::PointId::number(7))},
        {"id uuid", storage::id_key(kWords, text_id(uuid))},
        {"id string", storage::id_key(kWords, text_id("ash tree"))},
        {"idempotency key", storage::idempotency_key("row-7")},
        {"log", storage::log_key(4)},
        {"point", storage::point_key(kWords, 0, 1)},
        {"segment of vectors", storage::segment_key(kWords, 1, 6)},
        {"segment of rows", storage::segment_key(kWords, storage::kRowTableIndex, 3)},
        {"shard", storage::shard_key(kWords)},
        {"pending", storage::pending_key(kWords, 1, 0, 4)},
    };
    for (const auto& [name, key] : keys) {
        EXPECT_TRUE(example().keys().contains(key)) << name;
        expect_dump(page("keys.md"), name, key);
    }
    EXPECT_FALSE(example().keys().contains(storage::undo_key()));
    expect_dump(page("keys.md"), "undo", storage::undo_key());
    expect_dump(page("keys.md"), "garbage", storage::garbage_key());
    expect_dump(page("keys.md"), "file", storage::file_key(5));
}

TEST(FormatPages, show_the_change_feed) {
    expect_dump(page("keys.md"), "feed", storage::feed_key(kWords, 5, 0));
    const storage::FeedPart part{
        7, true, false, {{payload::PointId::number(7), false}, {text_id("ash tree"), true}}};
    expect_dump(page("records.md"), "feed part", storage::encode(part));
}

TEST(FormatPages, list_every_tree) {
    const std::string trees = "chiklprsv";
    std::string seen;
    for (const auto& [key, value] : example().keys()) {
        if (seen.empty() || seen.back() != key[0]) seen.push_back(key[0]);
    }
    EXPECT_EQ(seen, trees);
}

TEST(FormatPages, show_small_values) {
    const std::pair<const char*, std::string> values[] = {
        {"settings", storage::settings_key()},
        {"alias", storage::alias_key("dictionary")},
        {"id entries", storage::id_key(kWords, payload::PointId::number(7))},
        {"point", storage::point_key(kWords, 0, 1)},
        {"pending", storage::pending_key(kWords, 1, 0, 4)},
        {"shard version", storage::shard_key(kWords)},
        {"key use", storage::idempotency_key("row-7")},
        {"log position", storage::log_key(4)},
    };
    for (const auto& [name, key] : values) {
        expect_dump(page("records.md"), name, example().value(key));
    }
    EXPECT_EQ(example().value(storage::deleted_collection_key(2)), "");
    expect_dump(page("records.md"), "undo record",
                storage::encode(storage::UndoRecord{17, {{{1, 0}, 9}, {{3, 0}, 2}}}));
}

TEST(FormatPages, show_records) {
    const std::pair<const char*, std::string> values[] = {
        {"collection", storage::collection_key(1)},
        {"segment of vectors", storage::segment_key(kWords, 1, 6)},
        {"segment of rows", storage::segment_key(kWords, storage::kRowTableIndex, 3)},
        {"commit", storage::commit_key(6)},
    };
    for (const auto& [name, key] : values) {
        expect_dump(page("records.md"), name, example().value(key));
    }
}

TEST(FormatPages, show_a_row_set) {
    expect_dump(page("records.md"), "row set", storage::encode_row_set({0, 1, 2, 7, 70000}));
}

TEST(FormatPages, show_a_payload) {
    auto tree = base::parse_json(R"({"n":[1,-300],"ok":true,"word":"oak"})");
    ASSERT_TRUE(tree.ok());
    expect_dump(page("payload.md"), "payload", payload::encode_payload_value(*tree));
}

TEST(FormatPages, show_files) {
    expect_dump(page("blob.md"), "000003.row", example().file("000003.row"));
    expect_dump(page("vector_log.md"), "000004.vlog", example().file("000004.vlog"));
    expect_dump(page("row_file.md"), "000003.row", content_of("000003.row"));
    expect_dump(page("vector_section.md"), "000002.vec", content_of("000002.vec"));
}

// The example database opens, passes verification and contains what was committed.
TEST(FormatPages, speak_of_a_sound_database) {
    TestDatabase database(example().path());
    EXPECT_EQ(database.problems(), "");
    EXPECT_EQ(database.run(R"({"count_points": {"collection_name": "dictionary"}})"),
              R"({"count":5})");
    EXPECT_EQ(database.run(R"({"get_points": {"collection_name": "words", "ids": [7],
                               "with_vector": true}})"),
              R"([{"id":7,"version":4,"payload":{"old":true,"word":"oak"},)"
              R"("vector":{"meaning":[2.0,0.0,0.0,0.5]}}])");
}

}  // namespace
}  // namespace grape::engine
