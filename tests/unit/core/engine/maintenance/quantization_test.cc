// Collections with `quantization_config`: their graphs have a packing, and a change of the
// setting leads to a new graph.
#include "tests/support/wait_until.h"
#include "tests/unit/core/engine/maintenance/graphs_fixture.h"

namespace grape::engine::maintenance {
namespace {

constexpr std::string_view kSettings[] = {
    R"({"binary": {}})", R"({"binary": {"encoding": "two_bits"}})", R"({"turbo": {}})",
    R"({"product": {"compression": "x64"}})", R"({"scalar": {"type": "int8"}})"};

void set_quantization(TestDatabase& database, std::string_view value) {
    database.run(base::cat(R"({"update_collection": {"collection_name": "a",
                               "quantization_config": )",
                           value, "}}"));
}

TEST_F(Graphs, are_packed_again_when_the_quantisation_changes) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 1000);
    database.run(R"({"optimize": {}})");
    uint64_t built = 1;
    for (const std::string_view setting : kSettings) {
        SCOPED_TRACE(setting);
        set_quantization(database, setting);
        EXPECT_EQ(status(database), "yellow");
        expect_right_answers(database);
        database.run(R"({"optimize": {}})");
        EXPECT_EQ(status(database), "green");
        EXPECT_EQ(info(database).graphs_done, ++built);
        EXPECT_EQ(info(database).vectors_linked, 1000u) << "the nodes were linked again";
        expect_right(database);
    }
    // `scalar` describes the codes that graphs have anyway.
    set_quantization(database, R"("Disabled")");
    EXPECT_EQ(status(database), "green");
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(info(database).graphs_done, built);
}

TEST_F(Graphs, with_packed_codes_follow_updates_and_survive_a_restart) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    set_quantization(database, R"({"binary": {"encoding": "one_and_half_bits"}})");
    put(database, 0, 1000);
    database.run(R"({"optimize": {}})");
    put(database, 100, 100);
    put(database, 1000, 100);
    expect_right(database);
    database.run(R"({"optimize": {}})");
    EXPECT_EQ(info(database).vectors_linked, 1200u) << "the old nodes were linked again";
    expect_right(database);
    database.reopen();
    EXPECT_EQ(status(database), "green");
    expect_right(database);
}

// Searches continue with the old graph meanwhile.
TEST_F(Graphs, are_packed_in_the_background) {
    TestDatabase database(path(), sizes_for_graphs(), true);
    make(database);
    put(database, 0, 2000);
    fake_clock().now_us += 250'000;  // ends the import
    database.run(R"({"optimize": {}})");
    const uint64_t done = info(database).graphs_done;
    set_quantization(database, R"({"product": {"compression": "x16"}})");
    expect_right_answers(database);
    EXPECT_TRUE(test::wait_until([&] { return info(database).graphs_done == done + 1; }));
    EXPECT_EQ(status(database), "green");
    expect_right(database);
}

TEST_F(Graphs, a_vector_can_have_its_own_quantisation) {
    TestDatabase database(path(), sizes_for_graphs());
    make(database);
    put(database, 0, 1000);
    database.run(R"({"optimize": {}})");
    const auto update = [&](std::string_view value) {
        database.run(base::cat(R"({"update_collection": {"collection_name": "a",
                                   "vectors": {"": {"quantization_config": )",
                               value, "}}}}"));
    };
    update(R"({"binary": {}})");
    EXPECT_EQ(status(database), "yellow");
    database.reopen();
    EXPECT_EQ(status(database), "yellow");
    update(R"("Disabled")");
    EXPECT_EQ(status(database), "green");
    set_quantization(database, R"({"binary": {}})");
    EXPECT_EQ(status(database), "yellow");
    update(R"({"scalar": {"type": "int8"}})");
    EXPECT_EQ(status(database), "green");
}

}  // namespace
}  // namespace grape::engine::maintenance
