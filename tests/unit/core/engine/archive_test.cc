// Tests archives in a folder with small sizes, and with their threads. tests/archive/ has the rest.
#include <map>
#include <random>
#include <thread>

#include "tests/support/wait_until.h"
#include "tests/unit/core/engine/engine_fixture.h"

namespace grape::engine {
namespace {

snapshot::Sizes small_sizes() {
    snapshot::Sizes sizes;
    sizes.pending_bytes_max = 256;
    sizes.flush_vector_bytes = sizes.log_file_bytes = sizes.batch_bytes = 4096;
    sizes.move_payload_bytes = sizes.move_payload_bytes_min = 4096;
    sizes.small_shard_bytes = 0;
    sizes.period_changes_max = 3;
    return sizes;
}

OpenOptions options_for(const std::string& path, const std::string& archive = "") {
    OpenOptions options;
    options.path = path;
    options.archive = archive;
    options.sizes = small_sizes();
    return options;
}

void change(TestDatabase& database, std::mt19937& random) {
    const uint64_t first = random() % 1000, count = 1 + random() % (random() % 3 == 0 ? 300 : 5);
    const std::string reply = random() % 4 == 0 ? database.run({deletion("c", first, count), {}})
                                                : database.run({pairs("c", first, count), {}});
    ASSERT_FALSE(is_error(reply, "GRAPE_E")) << reply;
}

uint64_t archived_commit(TestDatabase& database) {
    return database.database().health()->archive->commit;
}

TEST(Archive, each_commit_has_the_state_of_the_writer) {
    const TemporaryDirectory directory(true);
    const std::string archive = directory.file("archive");
    std::mt19937 random(2);
    std::map<uint64_t, std::string> states;
    TestDatabase writer(options_for(directory.file("db"), archive + "?interval=1ms"));
    make_pairs_collection(writer, "c");
    writer.run({request::Flush{}, {}});  // the moments begin with the first archived state
    for (int step = 1; step <= 40; ++step) {
        change(writer, random);
        states[*writer.database().last_commit()] = everything(writer, "c", 2);
        if (step % 3 == 0) writer.run({request::Flush{}, {}});
        if (step % 13 == 0) writer.reopen();
    }
    ASSERT_TRUE(writer.close().ok());
    for (const auto& [commit, state] : states) {
        TestDatabase reader(options_for(base::cat(archive, "?commit=", commit)));
        expect_same(everything(reader, "c", 2), state);
        EXPECT_EQ(reader.problems(), "") << commit;
    }
    EXPECT_TRUE(describe_archive(archive, "", true)->ends_with(R"("problems":[]})"));
}

TEST(Archive, a_journal_that_overflows_leaves_a_gap) {
    const TemporaryDirectory directory(true);
    const std::string archive = directory.file("archive");
    OpenOptions options = options_for(directory.file("db"), archive + "?interval=1ms");
    options.sizes.journal_bytes_max = 20'000;
    TestDatabase writer(options);
    make_pairs_collection(writer, "c");
    writer.run({request::Flush{}, {}});
    const uint64_t before = archived_commit(writer);
    std::filesystem::rename(archive + "/data", directory.file("away"));
    storage::write_bytes(archive + "/data", "");
    for (uint64_t first = 0; first < 2000; first += 100) writer.run({pairs("c", first, 100), {}});
    EXPECT_TRUE(is_error(writer.run({request::Flush{}, {}}), "GRAPE_E"));
    std::filesystem::remove(archive + "/data");
    std::filesystem::rename(directory.file("away"), archive + "/data");
    ASSERT_TRUE(test::wait_until([&] { return archived_commit(writer) == before + 20; }));
    TestDatabase reader(options_for(archive));
    expect_same(everything(reader, "c", 2), everything(writer, "c", 2));
    EXPECT_EQ(
        Database::open(options_for(base::cat(archive, "?commit=", before + 1))).status().code(),
        base::Code::not_found);
}

// The store alone exceeds the share of the limit that files may take.
TEST(Archive, files_leave_the_disk_and_expire_while_others_read) {
    const TemporaryDirectory directory(true);
    const std::string archive = directory.file("archive");
    TestDatabase(options_for(directory.file("db"), archive)).run({request::Flush{}, {}});
    TestDatabase copy(options_for(archive + "?follow=1ms&copy=" + directory.file("copy")));
    TestDatabase writer(
        options_for(directory.file("db"), archive + "?interval=1ms&keep=8ms&disk=4MB"));
    storage::write_bytes(directory.file("db/store/ballast"), std::string(4'000'000, ' '));
    TestDatabase model;
    for (TestDatabase* const each : {&writer, &model}) make_pairs_collection(*each, "c");
    writer.run({request::Flush{}, {}});
    ASSERT_TRUE(test::wait_until([&] { return archived_commit(copy) == 1; }));
    std::atomic<bool> is_done = false;
    std::thread reader([&] {
        while (!is_done) {
            for (TestDatabase* const each : {&writer, &copy})
                EXPECT_EQ(everything(*each, "c", 2).find("GRAPE_E"), std::string::npos);
        }
    });
    std::mt19937 random(3), same(3);
    for (int step = 1; step <= 60; ++step) {
        change(writer, random);
        change(model, same);
        if (step % 4 == 0) writer.run({request::Flush{}, {}});
    }
    is_done = true;
    reader.join();
    EXPECT_GT(writer.database().health()->archive->far_bytes, 0U);
    ASSERT_TRUE(test::wait_until([&] { return archived_commit(copy) == archived_commit(writer); }));
    writer.reopen();
    for (TestDatabase* const each : {&writer, &copy}) {
        expect_same(everything(*each, "c", 2), everything(model, "c", 2));
        EXPECT_EQ(each->problems(), "");
    }
}

TEST(Archive, far_partitions_are_built_and_searched) {
    const TemporaryDirectory directory(true);
    const std::string archive = directory.file("archive");
    OpenOptions options = options_for(directory.file("db"), archive + "?disk=4MB");
    options.sizes.partition_vectors_min = options.sizes.graph_vectors_min = 500;
    options.background = false;
    TestDatabase writer(options), model;
    storage::write_bytes(directory.file("db/store/ballast"), std::string(4'000'000, ' '));
    for (TestDatabase* const each : {&writer, &model}) {
        make_pairs_collection(*each, "c");
        each->run({pairs("c", 0, 3000), {}});
        each->run({request::Flush{}, {}});
    }
    ASSERT_GT(writer.database().health()->archive->far_bytes, 0U);
    writer.run(R"({"update_collection": {"collection_name": "c", "vector_index": "partitions"}})");
    writer.run(R"({"optimize": {}})");
    writer.run({request::Flush{}, {}});
    TestDatabase reader(options_for(archive + "?cache=" + directory.file("cache")));
    for (TestDatabase* const each : {&writer, &reader}) {
        const std::string query = R"({"collection_name": "c", "query": [500.3, 1.1], "limit": 5})";
        EXPECT_NE(each->run(base::cat(R"({"explain": )", query, "}")).find("partitions"),
                  std::string::npos);
        const std::string search = base::cat(R"({"query_points": )", query, "}");
        EXPECT_EQ(each->run(search), model.run(search));
    }
}

}  // namespace
}  // namespace grape::engine
