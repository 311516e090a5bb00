// Tests opening a database after a crash or with damaged files. The contents are compared with
// those before the crash.
#include "core/engine/recovery/recovery.h"

#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine::recovery {
namespace {

using base::cat;
using storage::files_with;

// Sizes with which small commits go into the batch, larger ones into the vector log, and every
// flush writes files.
snapshot::Sizes small_sizes() {
    snapshot::Sizes sizes;
    sizes.pending_bytes_max = 200;
    sizes.small_shard_bytes = 1;
    return sizes;
}

class Recovery : public testing::Test {
  public:
    std::string path() const { return directory_.file("db"); }
    std::string crashed() const { return directory_.file("crashed"); }
    std::string directory_for(bool second) const { return directory_.file(second ? "2" : "1"); }

    // Creates two collections with points in the store, in the vector log and in files, some of
    // them updated or deleted.
    void fill(TestDatabase& database) {
        for (const char* name : {"a", "b"}) {
            make_pairs_collection(database, name);
            EXPECT_EQ(run(database, pairs(name, 0, 100)), "");     // vector log
            EXPECT_EQ(run(database, pairs(name, 200, 3)), "");     // in the batch
            EXPECT_EQ(run(database, deletion(name, 10, 10)), "");  // deleted rows
            database.run(cat(R"({"delete_vectors": {"collection_name": ")", name,
                             R"(", "points": [30, 31, 201], "vector": [""]}})"));
        }
        database.run(R"({"flush": {}})");
        for (const char* name : {"a", "b"}) {
            EXPECT_EQ(run(database, pairs(name, 50, 100, payload_)), "");  // vector log again
            EXPECT_EQ(run(database, pairs(name, 30, 1)), "");
            EXPECT_EQ(run(database, deletion(name, 0, 5)), "");
            database.run(cat(R"({"delete_vectors": {"collection_name": ")", name,
                             R"(", "points": [40, 60], "vector": [""]}})"));
            database.run(cat(R"({"set_payload": {"collection_name": ")", name,
                             R"(", "points": [41, 61], "payload": {"x": 1}}})"));
        }
    }
    static std::string run(TestDatabase& database, const request::RequestBody& body) {
        const std::string reply = database.run(request::Request{body, {}});
        return reply.starts_with("GRAPE_E_") ? reply : "";
    }
    void crash(TestDatabase& database) { copy_directory(database.path(), crashed()); }

    static std::string both(TestDatabase& database) {
        return everything(database, "a", 2) + "\n" + everything(database, "b", 2);
    }
    // Opens the database in crashed() and compares its contents with `expected`.
    void expect_everything(const std::string& expected) {
        TestDatabase database(crashed(), small_sizes());
        expect_same(both(database), expected);
        logged = database.logged();
        if (logged.find("reading its rows") != std::string::npos) {
            EXPECT_NE(database.problems().find(".row: "), std::string::npos);
            database.run(R"({"flush": {}})");
        }
        EXPECT_EQ(database.problems(), "");
    }

    std::string logged;

  private:
    TemporaryDirectory directory_;
    const std::string payload_ = payload::encode_payload_value(*base::parse_json(R"({"p":[1,2]})"));
};

TEST_F(Recovery, finds_everything_after_a_clean_close) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = both(database);
    EXPECT_EQ(database.problems(), "");
    for (int round = 0; round < 3; ++round) {
        const uint64_t points =
            database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).points;
        EXPECT_GT(points, 0u);
        database.reopen();
        // This request comes first, before any collection is loaded.
        EXPECT_EQ(database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).points, points);
        expect_same(both(database), expected);
        EXPECT_EQ(database.problems(), "");
    }
}

TEST_F(Recovery, finds_everything_after_a_crash) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = both(database);
    crash(database);
    expect_everything(expected);
}

TEST_F(Recovery, finds_everything_after_a_crash_at_any_commit) {
    TestDatabase database(path(), small_sizes());
    make_pairs_collection(database, "a");
    for (uint64_t i = 0; i < 22; ++i) {
        SCOPED_TRACE(i);
        if (i % 3 == 0) run(database, pairs("a", i * 5, 40));
        if (i % 3 == 1) run(database, deletion("a", i * 4, 9));
        if (i % 3 == 2) run(database, pairs("a", i * 3, 2));
        if (i % 7 == 6) database.run(R"({"flush": {}})");
        if (i % 11 == 10) database.run(R"({"optimize": {}})");
        const std::string expected = everything(database, "a", 2);
        crash(database);
        TestDatabase again(crashed(), small_sizes());
        expect_same(everything(again, "a", 2), expected);
        ASSERT_EQ(again.problems(), "");
    }
}

TEST_F(Recovery, derives_the_rows_when_row_files_are_gone) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = both(database);
    crash(database);
    const std::vector<std::string> files = files_with(crashed() + "/files", ".row");
    ASSERT_EQ(files.size(), 2u);
    for (const std::string& file : files) std::filesystem::remove(file);
    expect_everything(expected);
    EXPECT_NE(logged.find("reading its rows from the store"), std::string::npos) << logged;
}

TEST_F(Recovery, derives_the_rows_when_row_files_are_damaged) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = both(database);
    for (const size_t offset : {size_t{3}, size_t{4096}, size_t{4096 + 70}, size_t{9000}}) {
        SCOPED_TRACE(offset);
        crash(database);
        for (const std::string& file : files_with(crashed() + "/files", ".row")) {
            storage::flip_bit(file, offset, 2);
        }
        expect_everything(expected);
        EXPECT_NE(logged.find("reading its rows from the store"), std::string::npos) << logged;
    }
}

// While row files cannot be read, commit records are removed that only these files need. If the
// files can be read again later, they must not be used.
TEST_F(Recovery, ignores_outdated_row_files) {
    snapshot::Sizes sizes;
    sizes.kept_commits_max = 1;
    snapshot::Sizes first_sizes = sizes;
    first_sizes.small_shard_bytes = 1;
    TestDatabase database(path(), first_sizes);
    make_pairs_collection(database, "a");
    // Without a vector file, a missing row file is not replaced at once.
    request::UpsertPoints without_vectors = pairs("a", 0, 100);
    for (request::PointInput& point : without_vectors.points) point.vectors.clear();
    EXPECT_EQ(run(database, without_vectors), "");
    database.run(R"({"flush": {}})");
    for (uint64_t i = 0; i < 3; ++i) EXPECT_EQ(run(database, pairs("a", 200 + i, 1)), "");
    EXPECT_EQ(run(database, deletion("a", 0, 5)), "");
    make_pairs_collection(database, "b");  // the last commit record is always kept
    const std::string expected = everything(database, "a", 2);
    crash(database);
    const std::string copy = crashed();
    const std::vector<std::string> files = files_with(copy + "/files", ".row");
    ASSERT_EQ(files.size(), 1u);
    const std::string aside = copy + "/row";
    std::filesystem::rename(files[0], aside);
    TestDatabase without(copy, sizes);
    expect_same(everything(without, "a", 2), expected);
    without.run(R"({"optimize": {}})");
    ASSERT_EQ(without.ask<reply::VerifyReply>(request::VerifyDatabase{}).commits, 1u);
    const std::string again = path() + "-again";
    copy_directory(copy, again);
    std::filesystem::rename(again + "/row", again + files[0].substr(copy.size()));
    TestDatabase with(again, sizes);
    expect_same(everything(with, "a", 2), expected);
    EXPECT_NE(with.logged().find("outdated"), std::string::npos) << with.logged();
    EXPECT_EQ(with.problems(), "");
}

TEST_F(Recovery, damaged_row_files_are_replaced_by_the_next_flush) {
    std::string expected;
    {
        TestDatabase database(path(), small_sizes());
        fill(database);
        expected = both(database);
        crash(database);
    }
    for (const std::string& file : files_with(crashed() + "/files", ".row")) {
        storage::flip_bit(file, 4100, 1);
    }
    expect_everything(expected);  // closing the database flushes
    expect_everything(expected);
    EXPECT_EQ(logged.find("reading its rows from the store"), std::string::npos) << logged;
}

TEST_F(Recovery, ignores_what_was_not_committed_in_the_log) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = both(database);
    crash(database);
    const std::vector<std::string> logs = files_with(crashed() + "/files", ".vlog");
    ASSERT_FALSE(logs.empty());
    // Append a frame that was never committed, and garbage.
    const std::string bytes = storage::read_bytes(logs.back());
    storage::write_bytes(logs.back(), bytes + bytes.substr(4096, 4096) + "torn");
    expect_everything(expected);
}

TEST_F(Recovery, damage_in_the_log_is_the_harm_of_one_collection) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = everything(database, "b", 2);
    crash(database);
    // The log starts with the frames of `a`.
    const std::vector<std::string> logs = files_with(crashed() + "/files", ".vlog");
    ASSERT_EQ(logs.size(), 1u);
    for (const size_t offset : {size_t{4096 + 300}, size_t{4096 + 60}}) {
        SCOPED_TRACE(offset);
        crash(database);
        storage::flip_bit(logs[0], offset, 3);
        TestDatabase again(crashed(), small_sizes());
        expect_same(everything(again, "b", 2), expected);
        const std::string refused = "GRAPE_E_CORRUPT: ";
        EXPECT_TRUE(is_error(run(again, pairs("a", 1, 1)), refused));
        EXPECT_TRUE(is_error(again.run(R"({"count_points": {"collection_name": "a"}})"), refused));
        EXPECT_TRUE(is_error(everything(again, "a", 2), refused));
        EXPECT_NE(again.run(R"({"get_collection": {"collection_name": "a"}})").find("red"),
                  std::string::npos);
        EXPECT_NE(again.problems(), "");
        EXPECT_EQ(run(again, pairs("b", 500, 50)), "");  // the other collection still works
        again.run(R"({"optimize": {}})");
        // The error persists after reopening, and the log file is kept.
        again.reopen();
        EXPECT_TRUE(is_error(everything(again, "a", 2), refused));
        EXPECT_TRUE(std::filesystem::exists(logs[0]));
        EXPECT_NE(everything(again, "b", 2).find("500"), std::string::npos);
        // The collection can be deleted and created again.
        again.run(R"({"delete_collection": {"collection_name": "a"}})");
        make_pairs_collection(again, "a");
        EXPECT_EQ(run(again, pairs("a", 1, 1)), "");
        again.reopen();
        EXPECT_EQ(again.problems(), "");
    }
}

TEST_F(Recovery, a_missing_log_is_the_harm_of_those_who_used_it) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    make_pairs_collection(database, "small");
    EXPECT_EQ(run(database, pairs("small", 1, 1)), "");
    crash(database);
    std::filesystem::remove(files_with(crashed() + "/files", ".vlog").at(0));
    TestDatabase again(crashed(), small_sizes());
    EXPECT_TRUE(is_error(everything(again, "a", 2), "GRAPE_E_CORRUPT"));
    EXPECT_TRUE(is_error(everything(again, "b", 2), "GRAPE_E_CORRUPT"));
    EXPECT_EQ(everything(again, "small", 2), everything(database, "small", 2));
}

TEST_F(Recovery, a_damaged_vector_file_is_found_where_it_is_read) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = everything(database, "b", 2);
    database.run(R"({"flush": {}})");
    crash(database);
    const std::vector<std::string> files = files_with(crashed() + "/files", ".vec");
    ASSERT_EQ(files.size(), 4u);
    storage::flip_bit(files[0], 4096 + 100, 3);
    TestDatabase again(crashed(), small_sizes());
    const std::string refused = everything(again, "a", 2);
    EXPECT_TRUE(is_error(refused, "GRAPE_E_CORRUPT")) << refused;
    EXPECT_NE(refused.find(files[0].substr(files[0].rfind('/'))), std::string::npos) << refused;
    expect_same(everything(again, "b", 2), expected);
}

TEST_F(Recovery, removes_files_that_the_store_knows_to_be_superfluous) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = both(database);
    crash(database);
    const std::string files = crashed() + "/files/";
    const char* const names[] = {"000071.vec", "000072.row", "000073.vlog"};
    for (const char* name : names) storage::write_bytes(files + name, "left by a crash");
    change_store(crashed(), [&](storage::Store&, storage::WriteBatch& batch) {
        for (const uint64_t number : {71ul, 72ul, 73ul}) batch.put(storage::file_key(number), "");
    });
    expect_everything(expected);
    for (const char* name : names) EXPECT_FALSE(std::filesystem::exists(files + name)) << name;
    // File numbers are not reused, not even those of deleted files.
    EXPECT_EQ(files_with(files, "00007").size(), 4u);
    change_store(crashed(), [&](storage::Store& store, storage::WriteBatch&) {
        EXPECT_FALSE(store.get(storage::file_key(72))->has_value()) << "it is forgotten";
    });
}

TEST_F(Recovery, moves_files_aside_that_the_store_does_not_know) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = both(database);
    crash(database);
    const std::string files = crashed() + "/files/";
    const char* const names[] = {"000071.vec", "000072.row", "000073.vlog"};
    for (int round = 1; round <= 2; ++round) {
        for (const char* name : names) storage::write_bytes(files + name, cat("data ", round));
        TestDatabase again(crashed(), small_sizes());
        expect_same(both(again), expected);
        const std::string problems = again.problems();
        for (const char* name : names) {
            EXPECT_FALSE(std::filesystem::exists(files + name)) << name;
            EXPECT_NE(problems.find(cat("files/unnamed/", name)), std::string::npos) << problems;
            EXPECT_EQ(storage::read_bytes(cat(files, "unnamed/", name)), "data 1");
        }
    }
    EXPECT_EQ(storage::read_bytes(files + "unnamed/000071.vec.2"), "data 2");
    std::filesystem::remove_all(files + "unnamed");
    expect_everything(expected);
}

TEST_F(Recovery, refuses_a_database_that_has_lost_its_store) {
    { TestDatabase database(path(), small_sizes()); }
    std::filesystem::remove_all(path() + "/store");
    OpenOptions options;
    options.path = path();
    for (int i = 0; i < 2; ++i) {
        EXPECT_EQ(Database::open(options).status().code(), base::Code::corrupt);
    }
}

TEST_F(Recovery, undoes_a_commit_that_did_not_end) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = both(database);
    const uint64_t commit =
        database.ask<reply::DatabaseInfoReply>(request::DatabaseInfo{}).last_commit + 1;
    const uint64_t version =
        database.ask<reply::CollectionInfo>(request::GetCollection{"a"}).version + 1;
    crash(database);
    size_t keys = 0;
    const auto count_keys = [&](storage::Store& store, storage::WriteBatch&) {
        keys = 0;
        ASSERT_TRUE(storage::scan(store, "", [&](std::string_view, std::string_view) {
                        ++keys;
                        return base::Status();
                    }).ok());
    };
    change_store(crashed(), count_keys);
    const size_t before = keys;
    change_store(crashed(), [&](storage::Store& store, storage::WriteBatch& batch) {
        const storage::ShardKey shard{1, 0};
        batch.put(storage::undo_key(),
                  storage::encode(storage::UndoRecord{commit, {{shard, version}}}));
        for (uint32_t i = 0; i < 200; ++i) {
            // New ids, and existing ids that get a second row.
            const payload::PointId id = payload::PointId::number(i < 100 ? 5000 + i : i);
            const std::string key = storage::id_key(shard, id);
            auto entries =
                storage::decode_id_entries(store.get(key)->value_or(std::string())).value();
            entries.insert(entries.begin(), {7000 + i, version});
            batch.put(key, storage::encode_id_entries(entries));
            std::string id_bytes;
            id.append_key(id_bytes);
            batch.put(storage::point_key(shard, 7000 + i, version),
                      storage::encode_point(id_bytes, payload::empty_payload()));
            batch.put(storage::pending_key(shard, 0, 7000 + i, version), "12345678");
        }
    });
    change_store(crashed(), count_keys);
    EXPECT_GT(keys, before + 400);
    {
        TestDatabase again(crashed(), small_sizes());
        expect_same(both(again), expected);
        EXPECT_EQ(again.problems(), "");
        copy_directory(crashed(), crashed() + "2");
    }
    change_store(crashed() + "2", count_keys);
    EXPECT_EQ(keys, before);
}

TEST_F(Recovery, refuses_a_collection_whose_version_does_not_match_the_commit_records) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = everything(database, "b", 2);
    crash(database);
    change_store(crashed(), [](storage::Store&, storage::WriteBatch& batch) {
        batch.put(storage::shard_key({1, 0}), storage::encode(storage::ShardVersion{3, 4}));
    });
    TestDatabase again(crashed(), small_sizes());
    EXPECT_TRUE(is_error(run(again, pairs("a", 1, 1)), "GRAPE_E_CORRUPT"));
    EXPECT_NE(again.problems().find("its version in the store is 3"), std::string::npos);
    expect_same(everything(again, "b", 2), expected);
}

TEST_F(Recovery, refuses_commit_records_with_a_gap) {
    for (const bool changed : {false, true}) {
        TestDatabase database(directory_for(changed), small_sizes());
        fill(database);
        crash(database);
        change_store(crashed(), [&](storage::Store& store, storage::WriteBatch& batch) {
            const std::string key = storage::commit_key(5);
            auto record = storage::decode_commit(**store.get(key)).value();
            record.wall_ms += 1;
            if (changed) {
                batch.put(key, storage::encode(record));
            } else {
                batch.remove(key);
            }
        });
        OpenOptions options;
        options.path = crashed();
        const auto opened = Database::open(options);
        EXPECT_EQ(opened.status().code(), base::Code::corrupt);
        EXPECT_NE(opened.status().message().find("commit record 6"), std::string::npos)
            << opened.status().to_string();
    }
}

TEST_F(Recovery, goes_on_dropping_a_collection) {
    TestDatabase database(path(), small_sizes());
    fill(database);
    const std::string expected = everything(database, "b", 2);
    database.run(R"({"delete_collection": {"collection_name": "a"}})");
    crash(database);
    TestDatabase again(crashed(), small_sizes());
    EXPECT_EQ(again.run(R"({"collection_exists": {"collection_name": "a"}})"),
              R"({"exists":false})");
    again.run(R"({"optimize": {}})");
    expect_same(everything(again, "b", 2), expected);
    EXPECT_EQ(again.problems(), "");
    EXPECT_TRUE(again.close().ok());
    change_store(crashed(), [&](storage::Store& store, storage::WriteBatch&) {
        for (const storage::Tree tree : {storage::Tree::ids, storage::Tree::points,
                                         storage::Tree::pending, storage::Tree::segments}) {
            EXPECT_FALSE(store.iterate(storage::shard_prefix(tree, {1, 0}))->valid());
        }
        EXPECT_FALSE(store.iterate(storage::deleted_collection_prefix())->valid());
    });
}

}  // namespace
}  // namespace grape::engine::recovery
