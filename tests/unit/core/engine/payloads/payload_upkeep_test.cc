// Tests that moving payloads to files, and rewriting these, changes no answer and leaves no trace.
#include <map>
#include <random>
#include <thread>

#include "tests/unit/core/engine/transaction/transaction_fixture.h"

namespace grape::engine::payloads {
namespace {

namespace fs = std::filesystem;
using storage::files_with;
using transaction::TestTransaction;
using Texts = std::map<uint64_t, std::string>;  // by id

constexpr std::string_view kOptimize = R"({"optimize": {}})", kErase = R"({"erase_deleted": {}})";
constexpr std::string_view kScroll =
    R"({"scroll_points": {"collection_name": "c", "limit": 100000}})";

snapshot::Sizes eager_sizes() {
    snapshot::Sizes sizes;
    sizes.small_shard_bytes = sizes.move_payload_bytes_min = sizes.dead_rows_min = 1;
    sizes.cut_payload_bytes_min = 50;
    return sizes;
}

std::string text_payload(const std::string& text) {
    return payload::encode_payload_value(*base::parse_json(base::cat(R"({"t":")", text, "\"}")));
}

Texts texts_of(TestDatabase& database, const std::string& collection = "c") {
    request::ScrollPoints scroll;
    scroll.collection = collection;
    scroll.limit = 100'000;
    Texts out;
    for (const reply::ReplyPoint& each : database.ask<reply::ScrollReply>(scroll).points) {
        const auto text = payload::PayloadView(*each.payload).find("t");
        out[each.id.as_number()] = text ? text->as_string() : "";
    }
    return out;
}

class PayloadFiles : public ::testing::Test {
  protected:
    TestDatabase& open(snapshot::Sizes sizes = eager_sizes(), bool background = false) {
        database_.reset();
        make_pairs_collection(database_.emplace(path(), sizes, background), "c");
        return *database_;
    }
    std::string path(const std::string& name = "db") { return directory_.file(name); }
    std::vector<std::string> files() { return files_with(path() + "/files", ".pay"); }
    void run(std::string_view json) {
        const std::string reply = database_->run(json);
        EXPECT_FALSE(is_error(reply, "GRAPE_E")) << reply;
    }
    // The letters are random, so compression leaves them readable.
    void put(uint64_t first, uint64_t count, size_t size = 200) {
        request::UpsertPoints upsert = pairs("c", first, count);
        for (request::PointInput& point : upsert.points) {
            std::string& text = texts[point.id.as_number()] = std::string(size, ' ');
            for (char& each : text) each = static_cast<char>('a' + random() % 26);
            point.payload = text_payload(text);
        }
        database_->ask<reply::WriteReply>(upsert);
    }
    void remove(uint64_t first, uint64_t count) {
        database_->ask<reply::WriteReply>(deletion("c", first, count));
        texts.erase(texts.lower_bound(first), texts.lower_bound(first + count));
    }
    void expect_texts(TestDatabase& database) {
        EXPECT_TRUE(texts_of(database) == texts);
        EXPECT_EQ(database.problems(), "");
    }
    // Closes the database, and returns how many keys of `points` have a payload.
    size_t payloads_in_store() {
        database_.reset();
        size_t count = 0;
        change_store(path(), [&](storage::Store& store, storage::WriteBatch&) {
            const auto each = store.iterate(storage::tree_prefix(storage::Tree::points));
            for (; each->valid(); each->next())
                count += storage::decode_point(each->value())->is_moved() ? 0 : 1;
        });
        return count;
    }
    template <typename Condition>
    static void wait_until(const Condition& holds) {
        for (int i = 0; i < 60'000 && !holds(); ++i)
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        EXPECT_TRUE(holds());
    }

    Texts texts;
    std::mt19937_64 random{1};

  private:
    TemporaryDirectory directory_;
    std::optional<TestDatabase> database_;
};

TEST_F(PayloadFiles, agree_with_a_map_in_snapshots_and_backups) {
    for (uint64_t seed = 0; seed < 4; ++seed) {
        SCOPED_TRACE(base::cat("seed ", seed));
        random.seed(seed);
        snapshot::Sizes sizes = eager_sizes();
        sizes.payload_file_bytes = seed < 2 ? 6000 : 200'000;
        sizes.move_payload_bytes = 3000;
        TestDatabase& database = open(sizes, seed % 2 == 1);
        TestTransaction reader(database, R"({"read_only": true})");
        const std::string seen = reader.run(kScroll);
        const uint64_t kept = database.database().keep_commit().value();
        const Texts kept_texts = texts;
        for (int step = 0; step < 60; ++step) {
            const uint64_t first = random() % 300, count = 1 + random() % 40;
            random() % 4 == 0 ? remove(first, count) : put(first, count, random() % 200);
            if (random() % 6 == 0) run(kOptimize);
            if (step % 20 == 0) expect_texts(database);
        }
        expect_same(reader.run(kScroll), seen);
        backup::BackupOptions options;
        options.path = path(base::cat("copy", seed));
        options.commit = kept;
        ASSERT_TRUE(database.database().back_up(options).ok());
        TestDatabase copy(path(base::cat("copy", seed)));
        EXPECT_TRUE(texts_of(copy) == kept_texts);
        EXPECT_EQ(copy.problems(), "");
        expect_texts(database);
        EXPECT_FALSE(files().empty());
        put(0, 20);  // the next snapshot begins with payloads in the store
    }
}

TEST_F(PayloadFiles, take_all_but_small_payloads_from_the_store) {
    TestDatabase& database = open();
    put(0, 300);
    put(300, 7, 10);
    run(kOptimize);
    expect_texts(database);
    // Quotas use this size.
    const auto info = database.ask<reply::CollectionInfo>(request::GetCollection{"c"});
    EXPECT_NEAR(static_cast<double>(info.payload_bytes), 300 * 220, 300 * 30);
    EXPECT_EQ(payloads_in_store(), 7U);
    EXPECT_EQ(storage::read_bytes(path() + "/GRAPE")[12] & 8, 8);
}

TEST_F(PayloadFiles, leave_no_trace_of_erased_payloads) {
    TestDatabase& database = open();
    put(0, 400);
    run(kOptimize);
    const Texts before = texts;
    remove(0, 20);  // the dictionary has some of each twenty
    put(20, 20);
    run(kErase);
    std::string bytes;
    for (const auto& entry : fs::recursive_directory_iterator(path())) {
        if (entry.is_regular_file() && entry.path().filename() != "RESERVE")
            bytes += storage::read_bytes(entry.path());
    }
    size_t found = 0;
    for (const auto& [id, text] : before) {
        const bool is_found = bytes.contains(text.substr(100, 12));
        EXPECT_TRUE(id >= 40 || !is_found) << id;
        found += is_found ? 1 : 0;
    }
    EXPECT_GT(found, 300U);
    expect_texts(database);
}

TEST_F(PayloadFiles, are_filled_joined_and_emptied_in_the_background) {
    snapshot::Sizes sizes = eager_sizes();
    sizes.move_payload_bytes_min = UINT64_MAX;
    open(sizes);
    put(0, 400);
    run(kOptimize);
    ASSERT_EQ(payloads_in_store(), 400U);  // as version 0.4 leaves a database

    sizes.move_payload_bytes_min = sizes.move_payload_bytes = 1;
    TestDatabase& database = open(sizes, true);
    expect_texts(database);
    wait_until([&] { return files().size() == 1; });
    for (uint64_t first = 400; first < 1000; first += 20) {
        const std::vector<std::string> before = files();
        put(first, 20);
        wait_until([&] { return files() != before; });
    }
    wait_until([&] { return files().size() < 10; });
    expect_texts(database);
    remove(0, 1000);
    wait_until([&] {
        fake_clock().now_us += 1'000'000;
        return files().empty();
    });
}

TEST_F(PayloadFiles, are_counted_once_and_emptied_after_a_restart) {
    snapshot::Sizes sizes = eager_sizes();
    sizes.move_payload_bytes_min = 50'000;
    const auto payload_bytes = [](TestDatabase& database) {
        return database.ask<reply::CollectionInfo>(request::GetCollection{"c"}).payload_bytes;
    };
    TestDatabase& first = open(sizes);
    put(0, 1000, 45);  // these also stay in the store
    run(kOptimize);
    const uint64_t before = payload_bytes(first);
    put(1000, 1);
    EXPECT_LT(payload_bytes(open(sizes)), before + 1000);

    put(0, 1000, 0);
    sizes.move_payload_bytes_min = UINT64_MAX;
    expect_texts(open(sizes, true));
    wait_until([&] {
        fake_clock().now_us += 1'000'000;
        return files().empty();
    });
}

TEST_F(PayloadFiles, are_not_written_again_after_an_interrupted_move) {
    snapshot::Sizes sizes = eager_sizes();
    sizes.cut_payload_bytes_min = UINT64_MAX;
    open(sizes);
    put(0, 100);
    run(kOptimize);
    ASSERT_EQ(payloads_in_store(), 100U);
    change_store(path(), [](storage::Store& store, storage::WriteBatch& batch) {
        const auto each = store.iterate(storage::tree_prefix(storage::Tree::segments));
        for (; each->valid(); each->next()) {
            if (storage::parse_segment_key(each->key())->index != storage::kPayloadIndex) continue;
            storage::SegmentRecord record = *storage::decode_segment(each->value());
            record.checkpoint = 0;
            batch.put(each->key(), storage::encode(record));
        }
    });
    const std::vector<std::string> before = files();
    TestDatabase& database = open();
    run(kOptimize);
    expect_texts(database);
    EXPECT_EQ(files(), before);
    EXPECT_EQ(payloads_in_store(), 0U);
}

TEST_F(PayloadFiles, bring_no_point_back_when_row_files_are_lost) {
    TestDatabase& database = open();
    put(0, 100);
    run(kOptimize);
    remove(10, 5);
    put(20, 5);
    ASSERT_TRUE(database.close().ok());
    for (const std::string& file : files_with(path() + "/files", ".row")) fs::remove(file);
    database.open();
    EXPECT_TRUE(texts_of(database) == texts);
}

TEST_F(PayloadFiles, lose_only_the_payloads_of_a_damaged_page) {
    TestDatabase& database = open();
    put(0, 1000);
    run(kOptimize);
    ASSERT_TRUE(database.close().ok());
    ASSERT_EQ(files().size(), 1U);
    storage::flip_bit(files()[0], fs::file_size(files()[0]) / 2, 0);
    ASSERT_TRUE(salvage_database(path(), path("copy"), "").ok());
    TestDatabase copy(path("copy"));
    const Texts lost = texts_of(copy, "c.suspect");
    ASSERT_TRUE(!lost.empty() && lost.size() < 30) << lost.size();
    Texts intact = texts;
    for (const auto& [id, text] : lost) intact.erase(id);
    EXPECT_TRUE(texts_of(copy) == intact);

    database.open();
    for (const auto& [id, text] : texts) {
        const std::string reply = database.run(
            base::cat(R"({"get_points": {"collection_name": "c", "ids": [)", id, "]}}"));
        const std::string wanted =
            lost.contains(id) ? base::cat("GRAPE_E_CORRUPT: collection 'c': point ", id, ": ")
                              : text;
        ASSERT_NE(reply.find(wanted), std::string::npos) << reply;
    }
    EXPECT_NE(database.problems().find(".pay"), std::string::npos);
    remove(0, 1);
    run(kOptimize);
    EXPECT_TRUE(is_error(database.run(kErase), "GRAPE_E_CORRUPT"));
    for (const auto& [id, text] : lost) put(id, 1);
    run(kErase);
    expect_texts(database);
}

}  // namespace
}  // namespace grape::engine::payloads
