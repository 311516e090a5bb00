// Tests backups: the copy must equal the source as of one commit, pass `verify`, and stay equal
// when it is opened without its row files. Backups that fail must leave nothing behind.
#include "core/engine/backup/backup.h"

#include <random>

#include "tests/support/temporary_directory.h"
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine::backup {
namespace {

using base::Code;
using storage::files_with;
using storage::NthFault;

// Sizes with which small amounts of data use every kind of file.
snapshot::Sizes small_sizes() {
    snapshot::Sizes sizes;
    sizes.pending_bytes_max = 256;
    sizes.small_shard_bytes = 2000;
    sizes.vector_file_bytes = 8000;
    sizes.graph_vectors_min = 150;
    sizes.move_payload_bytes_min = 1;
    sizes.cut_payload_bytes_min = 0;
    return sizes;
}

// Changes the collection `a` at random. Its points have the optional vectors `x` and `y`, and
// payloads with the number `n`.
class Churn {
  public:
    Churn(TestDatabase& database, uint64_t seed) : database_(database), random_(seed) {}

    void create() {
        run(R"({"create_collection": {"collection_name": "a", "vectors": {
                "x": {"size": 2, "distance": "Euclid", "memory": "cold"},
                "y": {"size": 2, "distance": "Dot", "memory": "pinned"}}}})");
        run(R"({"create_field_index": {"collection_name": "a", "field_name": "n",
                "field_schema": "integer"}})");
    }
    void step() {
        const std::string ids = base::cat("[", below(200), ",", below(200), ",", below(200), "]");
        switch (below(12)) {
            case 0:
                return change("delete_points", base::cat(R"("points": )", ids));
            case 1:
                return change("delete_vectors", base::cat(R"("vector": ["x"], "points": )", ids));
            case 2:
                return change("set_payload", base::cat(R"("payload": {"n": )", below(10),
                                                       R"(}, "points": )", ids));
            case 3:
                return run(below(5) == 0 ? R"({"optimize": {}})" : R"({"flush": {}})");
            default:
                return change("upsert_points", base::cat(R"("points": [)", points(), "]"));
        }
    }
    void steps(int count) {
        for (int i = 0; i < count; ++i) step();
    }

  private:
    uint64_t below(uint64_t bound) { return random_() % bound; }
    std::string vector() { return base::cat("[", below(100), ",", below(100), "]"); }
    std::string points() {
        std::string out;
        const uint64_t first = below(200), count = 1 + below(20);
        for (uint64_t id = first; id < first + count; ++id) {
            std::string vectors = below(4) == 0 ? "" : base::cat(R"("x": )", vector());
            if (below(2) == 0) {
                vectors += base::cat(vectors.empty() ? "" : ", ", R"("y": )", vector());
            }
            out += base::cat(out.empty() ? "" : ", ", R"({"id": )", id, R"(, "payload": {"n": )",
                             below(10), R"(}, "vector": {)", vectors, "}}");
        }
        return out;
    }
    void change(std::string_view operation, std::string_view rest) {
        run(base::cat("{\"", operation, R"(": {"collection_name": "a", )", rest, "}}"));
    }
    void run(const std::string& json) {
        const std::string reply = database_.run(json);
        const bool failed = reply.starts_with("GRAPE_E") && !is_error(reply, "GRAPE_E_NOT_FOUND");
        EXPECT_FALSE(failed) << json << "\n" << reply;
    }

    TestDatabase& database_;
    std::mt19937_64 random_;
};

// All points with their versions, and the answers to a search and a filter.
std::string contents(TestDatabase& database) {
    return everything(database, "a", 2, "y") +
           database.run(R"({"scroll_points": {"collection_name": "a", "limit": 1000,
                            "filter": {"must": {"key": "n", "range": {"lt": 4}}}}})");
}

class Backups : public testing::Test {
  protected:
    std::string path(const std::string& name) const { return directory_.path() + "/" + name; }
    static base::Status back_up(TestDatabase& database, const std::string& path) {
        return database.database().back_up({path, "", nullptr, nullptr});
    }
    // Compares the copy with the expected contents, also after all its row files were lost.
    static void expect_copy(const std::string& path, const std::string& expected) {
        TestDatabase copy(path, small_sizes());
        expect_same(contents(copy), expected);
        EXPECT_EQ(copy.problems(), "");
        EXPECT_TRUE(copy.close().ok());
        for (const std::string& file : files_with(path + "/files", ".row")) {
            std::filesystem::remove(file);
        }
        copy.open();
        expect_same(contents(copy), expected);
        Churn(copy, 1).steps(20);
        EXPECT_EQ(copy.problems(), "");
    }

    const test::TemporaryDirectory directory_{true};
};

TEST_F(Backups, equal_the_source_after_random_changes) {
    for (uint64_t seed = 1; seed <= 12; ++seed) {
        SCOPED_TRACE(base::cat("seed ", seed));
        const bool in_memory = seed % 4 == 0;
        TestDatabase database(in_memory ? "" : path(base::cat("source", seed)), small_sizes());
        Churn churn(database, seed);
        churn.create();
        for (int round = 0; round < 3; ++round) {
            churn.steps(seed % 3 == 0 ? 4 : 60);
            const std::string copy = path(base::cat("copy", seed, "-", round));
            const std::string before = contents(database);
            const base::Status copied = back_up(database, copy);
            ASSERT_TRUE(copied.ok()) << copied.to_string();
            expect_copy(copy, before);
            expect_same(contents(database), before);  // unlike the copy, the source did not change
        }
        EXPECT_EQ(database.problems(), "");
    }
}

// Changes the source each time that the backup reports progress.
TEST_F(Backups, contain_no_changes_made_meanwhile) {
    for (uint64_t seed = 1; seed <= 6; ++seed) {
        SCOPED_TRACE(base::cat("seed ", seed));
        TestDatabase database(path(base::cat("source", seed)), small_sizes());
        Churn churn(database, seed);
        churn.create();
        churn.steps(80);
        const std::string before = contents(database);
        BackupOptions options{path(base::cat("copy", seed)), "", nullptr, nullptr};
        int reports = 0;
        options.progress = [&](uint64_t, uint64_t) {
            churn.steps(10);
            database.run(R"({"optimize": {}})");
            return ++reports != 0;
        };
        const base::Status copied = database.database().back_up(options);
        ASSERT_TRUE(copied.ok()) << copied.to_string();
        EXPECT_GT(reports, 0);
        expect_copy(options.path.text(), before);
        EXPECT_EQ(database.problems(), "");
    }
}

TEST_F(Backups, keep_graphs_and_payload_indexes) {
    TestDatabase database(path("source"), small_sizes());
    Churn(database, 1).create();
    request::UpsertPoints points =
        pairs("a", 0, 300, payload::encode_payload_value(base::parse_json(R"({"n": 3})").value()));
    for (request::PointInput& point : points.points) point.vectors[0].name = "x";
    database.ask<reply::WriteReply>(points);
    database.run(R"({"optimize": {}})");
    ASSERT_TRUE(back_up(database, path("copy")).ok());
    TestDatabase copy(path("copy"), small_sizes());
    const auto info = copy.ask<reply::CollectionInfo>(request::GetCollection{"a"});
    EXPECT_EQ(info.indexed_vectors, 300u);
    EXPECT_EQ(info.unflushed_vectors, 0u);
    const auto count = request::decode::decode_request_json(
        R"({"count_points": {"collection_name": "a",
            "filter": {"must": {"key": "n", "match": {"value": 3}}}}})",
        {});
    const auto reply = copy.ask<reply::CountReply>(count->body);
    EXPECT_EQ(reply.count, 300u);
    EXPECT_EQ(reply.payload_reads, 0u);
}

TEST_F(Backups, of_one_collection_leave_out_the_others) {
    TestDatabase database(path("source"));
    make_pairs_collection(database, "a");
    make_pairs_collection(database, "b");
    database.run(R"({"update_aliases": {"actions": [
        {"create_alias": {"alias_name": "first", "collection_name": "a"}},
        {"create_alias": {"alias_name": "second", "collection_name": "b"}}]}})");
    database.ask<reply::WriteReply>(pairs("a", 0, 10));
    database.ask<reply::WriteReply>(pairs("b", 0, 10));
    const base::Status missing = database.database().back_up({path("copy"), "c", nullptr, nullptr});
    EXPECT_EQ(missing.code(), Code::not_found);
    EXPECT_FALSE(std::filesystem::exists(path("copy")));
    ASSERT_TRUE(database.database().back_up({path("copy"), "second", nullptr, nullptr}).ok());
    TestDatabase copy(path("copy"));
    EXPECT_EQ(copy.ask<reply::CollectionNames>(request::GetCollections{}).names,
              std::vector<std::string>{"b"});
    expect_same(everything(copy, "second", 2), everything(database, "b", 2));
    EXPECT_EQ(copy.problems(), "");
    // New collections of the copy do not reuse the number of a collection that was left out.
    make_pairs_collection(copy, "a");
    copy.reopen();
    EXPECT_EQ(copy.ask<reply::CountReply>(request::CountPoints{"a", {}}).count, 0u);
}

TEST_F(Backups, recognise_repeated_requests) {
    TestDatabase database(path("source"));
    make_pairs_collection(database, "a");
    request::Request request{pairs("a", 0, 1), {}};
    request.write.idempotency_key = "once";
    const auto first = database.database().execute(request);
    ASSERT_TRUE(back_up(database, path("copy")).ok());
    TestDatabase copy(path("copy"));
    const auto again = copy.database().execute(request);
    EXPECT_TRUE(std::get<reply::WriteReply>(again->body).repeated);
    EXPECT_EQ(std::get<reply::WriteReply>(again->body).commit,
              std::get<reply::WriteReply>(first->body).commit);
}

TEST_F(Backups, of_an_empty_database_can_be_opened) {
    TestDatabase database(path("source"));
    ASSERT_TRUE(back_up(database, path("copy")).ok());
    TestDatabase copy(path("copy"));
    make_pairs_collection(copy, "a");
    EXPECT_EQ(copy.problems(), "");
}

TEST_F(Backups, need_a_new_or_empty_directory) {
    TestDatabase database(path("source"));
    make_pairs_collection(database, "a");
    std::filesystem::create_directory(path("empty"));
    EXPECT_TRUE(back_up(database, path("empty")).ok());
    const std::string before = storage::read_bytes(path("empty") + "/GRAPE");
    EXPECT_EQ(back_up(database, path("empty")).code(), Code::exists);
    EXPECT_EQ(storage::read_bytes(path("empty") + "/GRAPE"), before);
    EXPECT_EQ(back_up(database, path("source")).code(), Code::invalid);
    EXPECT_EQ(back_up(database, path("source/copy")).code(), Code::invalid);
    EXPECT_EQ(back_up(database, path("source/files/../copy/")).code(), Code::invalid);
    EXPECT_FALSE(std::filesystem::exists(path("source/copy")));
    storage::write_bytes(path("file"), "text");
    EXPECT_EQ(back_up(database, path("file")).code(), Code::exists);
    EXPECT_EQ(storage::read_bytes(path("file")), "text");
    EXPECT_EQ(back_up(database, path("missing/copy")).code(), Code::not_found);
}

TEST_F(Backups, that_are_cancelled_leave_nothing) {
    TestDatabase database(path("source"));
    make_pairs_collection(database, "a");
    std::filesystem::create_directory(path("empty"));
    for (const char* name : {"empty", "copy"}) {
        BackupOptions options{path(name), "", [](uint64_t, uint64_t) { return false; }, nullptr};
        EXPECT_EQ(database.database().back_up(options).code(), Code::cancelled);
    }
    EXPECT_TRUE(std::filesystem::is_empty(path("empty")));
    EXPECT_FALSE(std::filesystem::exists(path("copy")));
}

// A killed process leaves such a directory.
TEST_F(Backups, that_are_unfinished_cannot_be_opened) {
    TestDatabase database(path("source"), small_sizes());
    Churn churn(database, 1);
    churn.create();
    churn.steps(60);
    BackupOptions options{path("copy"), "", nullptr, nullptr};
    options.progress = [&](uint64_t, uint64_t) {
        copy_directory(path("copy"), path("killed"));
        return true;
    };
    ASSERT_TRUE(database.database().back_up(options).ok());
    for (const bool create : {false, true}) {
        OpenOptions open;
        open.path = path("killed");
        open.create_if_missing = create;
        EXPECT_FALSE(Database::open(open).ok());
    }
    EXPECT_EQ(back_up(database, path("killed")).code(), Code::exists);
}

TEST_F(Backups, that_fail_leave_nothing) {
    TestDatabase database(path("source"), small_sizes());
    Churn churn(database, 2);
    churn.create();
    churn.steps(60);
    const std::string before = contents(database);
    for (const bool forever : {true, false}) {
        uint64_t n = 1;
        bool hit = true;
        for (; hit; n += 1 + n / 8) {
            SCOPED_TRACE(base::cat("operation ", n, forever ? " and later ones fail" : " fails"));
            NthFault fault(n, forever);
            const base::Status copied =
                database.database().back_up({path("copy"), "", nullptr, &fault});
            hit = fault.hit();
            // Some failures have no effect, for example that of a link.
            if (copied.ok()) {
                expect_copy(path("copy"), before);
                std::filesystem::remove_all(path("copy"));
            } else {
                EXPECT_TRUE(hit) << copied.to_string();
                EXPECT_EQ(copied.code(), Code::io) << copied.to_string();
                EXPECT_FALSE(std::filesystem::exists(path("copy")));
            }
        }
        EXPECT_GT(n, 50u);
    }
    expect_same(contents(database), before);
    EXPECT_EQ(database.problems(), "");
}

// Without hard links, the files are copied.
TEST_F(Backups, work_across_file_systems) {
    struct NoLinks final : base::FileFaults {
        int before(base::FileOperation operation, const std::string&, size_t*) override {
            if (operation != base::FileOperation::link) return 0;
            ++links;
            return EXDEV;
        }
        std::atomic<int> links{0};
    };
    TestDatabase database(path("source"), small_sizes());
    Churn churn(database, 3);
    churn.create();
    churn.steps(100);
    database.run(R"({"optimize": {}})");
    const std::string before = contents(database);
    NoLinks faults;
    const base::Status copied = database.database().back_up({path("copy"), "", nullptr, &faults});
    ASSERT_TRUE(copied.ok()) << copied.to_string();
    EXPECT_GT(faults.links, 0);
    expect_copy(path("copy"), before);
}

TEST_F(Backups, find_damage) {
    TestDatabase database(path("source"), small_sizes());
    Churn churn(database, 4);
    churn.create();
    churn.steps(100);
    database.run(R"({"optimize": {}})");
    const std::vector<std::string> files = files_with(path("source/files"), ".vec");
    ASSERT_FALSE(files.empty());
    // Change the file in place, because the database has mapped it.
    std::fstream file(files.back(), std::ios::in | std::ios::out | std::ios::binary);
    file.seekp(5000);
    const char byte = static_cast<char>(file.peek() ^ 1);
    file.seekp(5000);
    file.put(byte);
    file.close();
    EXPECT_EQ(back_up(database, path("copy")).code(), Code::corrupt);
    EXPECT_FALSE(std::filesystem::exists(path("copy")));
}

}  // namespace
}  // namespace grape::engine::backup
