// A build without stemmers. This program links stemmer_absent.cc instead of stemmer.cc.
#include <gtest/gtest.h>

#include "core/embed/bm25_embedder.h"
#include "storage/key_format.h"
#include "storage/record_codec.h"
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine {
namespace {

constexpr std::string_view kPlain = R"({"type": "text"})";
constexpr std::string_view kStemmed =
    R"({"type": "text", "stemmer": {"type": "snowball", "language": "english"}})";

void expect_missing_option(const std::string& error) {
    EXPECT_TRUE(is_error(error, "GRAPE_E_UNSUPPORTED")) << error;
    EXPECT_NE(error.find("-Dstemmers=enabled"), std::string::npos) << error;
}

std::string create_index(TestDatabase& database, std::string_view schema) {
    return database.run(base::cat(R"({"create_field_index": {"collection_name": "notes",)",
                                  R"("field_name": "body", "field_schema": )", schema, "}}"));
}

// Writes the record that another build would have written for the only index.
void store_schema(const std::string& path, std::string_view schema) {
    change_store(path, [schema](storage::Store& store, storage::WriteBatch& batch) {
        const auto stored = store.iterate(storage::collection_prefix());
        ASSERT_TRUE(stored->valid());
        storage::CollectionRecord record = storage::decode_collection(stored->value()).value();
        record.fields.at(0).schema =
            payload::encode_payload_value(base::parse_json(schema).value());
        batch.put(stored->key(), storage::encode(record));
    });
}

TEST(NoStemmers, an_index_cannot_have_one) {
    TestDatabase database;
    make_pairs_collection(database, "notes");
    expect_missing_option(create_index(database, kStemmed));
    EXPECT_TRUE(create_index(database, kPlain).starts_with("{"));
}

TEST(NoStemmers, bm25_works_only_without_one) {
    const auto embed = [](std::string_view options) {
        return embed::make_bm25_embedder()
            ->embed({"bm25", embed::Role::query, base::parse_json(options).value(), {"walks"}})
            .status();
    };
    expect_missing_option(embed("{}").to_string());
    EXPECT_TRUE(embed(R"({"stemmer": {"type": "none"}})").ok());
    EXPECT_TRUE(embed(R"({"language": "none"})").ok());
}

TEST(NoStemmers, a_database_that_needs_one_is_refused_and_stays_intact) {
    const TemporaryDirectory directory;
    TestDatabase database(directory.file("db"));
    make_pairs_collection(database, "notes");
    create_index(database, kPlain);
    database.run({pairs("notes", 1, 20), {}});
    const std::string before = everything(database, "notes", 2);
    ASSERT_NE(before.find(R"("id":20)"), std::string::npos) << before;
    ASSERT_TRUE(database.close().ok());

    store_schema(database.path(), kStemmed);
    OpenOptions options;
    options.path = database.path();
    const std::string error = Database::open(options).status().to_string();
    expect_missing_option(error);
    EXPECT_NE(error.find("collection 'notes': payload index of 'body'"), std::string::npos);

    store_schema(database.path(), kPlain);
    database.open();
    expect_same(everything(database, "notes", 2), before);
    EXPECT_EQ(database.problems(), "");
}

}  // namespace
}  // namespace grape::engine
