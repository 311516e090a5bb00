// Tests the reuse of row numbers after deletions, with a small maximum. Ids, versions and vectors
// are compared with a map.
#include <future>
#include <map>
#include <random>
#include <thread>

#include "core/engine/maintenance/background.h"
#include "core/engine/maintenance/row_reuse.h"
#include "tests/support/thread_state.h"
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine::maintenance {
namespace {

using base::cat;

// The expected points: id to version.
using Expected = std::map<uint64_t, uint64_t>;

// Irregular, because a graph of points on a grid takes five times as long to build.
std::vector<float> vector_of(uint64_t id) {
    return {static_cast<float>(id * id % 1'000'003), static_cast<float>(id * id % 999'983)};
}

request::UpsertPoints scattered(uint64_t first, uint64_t count) {
    request::UpsertPoints out = pairs("a", first, count);
    for (request::PointInput& point : out.points) {
        auto values = std::make_shared<std::vector<float>>(vector_of(point.id.as_number()));
        point.vectors[0] = {"",
                            request::VectorData{values->data(), vector::Datatype::f32, 2, values}};
    }
    return out;
}

void upsert(TestDatabase& database, Expected& expected, uint64_t first, uint64_t count) {
    const auto reply = database.ask<reply::WriteReply>(scattered(first, count));
    for (uint64_t id = first; id < first + count; ++id) expected[id] = reply.version;
}
void remove(TestDatabase& database, Expected& expected, uint64_t first, uint64_t count) {
    database.ask<reply::WriteReply>(deletion("a", first, count));
    expected.erase(expected.lower_bound(first), expected.lower_bound(first + count));
}

void expect_points(TestDatabase& database, const Expected& expected) {
    request::ScrollPoints scroll;
    scroll.collection = "a";
    scroll.limit = 1'000'000;
    scroll.with_payload.kind = request::WithPayload::Kind::none;
    scroll.with_vectors.kind = request::WithVectors::Kind::all;
    Expected found;
    for (const reply::ReplyPoint& point : database.ask<reply::ScrollReply>(scroll).points) {
        const uint64_t id = point.id.as_number();
        found[id] = point.version;
        ASSERT_EQ(point.vectors->size(), 1u);
        ASSERT_EQ(point.vectors->at(0).values, vector_of(id)) << id;
    }
    ASSERT_TRUE(found == expected) << found.size() << " points instead of " << expected.size();
    ASSERT_EQ(database.ask<reply::CountReply>(request::CountPoints{"a"}).count, expected.size());
}

TEST(RowReuse, a_shard_without_free_rows_is_full_until_rows_come_back) {
    snapshot::Sizes sizes;
    sizes.rows_max = 100;
    sizes.small_shard_bytes = 1;
    TestDatabase database("", sizes);
    make_pairs_collection(database, "a");
    Expected expected;
    upsert(database, expected, 0, 100);
    const std::string full = database.run(request::Request{pairs("a", 500, 1), {}});
    EXPECT_TRUE(is_error(full, "GRAPE_E_FULL: collection 'a'")) << full;
    EXPECT_NE(full.find("100"), std::string::npos);
    upsert(database, expected, 20, 10);  // existing points need no new row
    remove(database, expected, 0, 50);
    EXPECT_TRUE(is_error(database.run(request::Request{pairs("a", 500, 1), {}}), "GRAPE_E_FULL"));
    expect_points(database, expected);
    database.run(R"({"optimize": {}})");
    upsert(database, expected, 500, 40);
    expect_points(database, expected);
    EXPECT_TRUE(is_error(database.run(request::Request{pairs("a", 600, 20), {}}), "GRAPE_E_FULL"));
    expect_points(database, expected);
    EXPECT_EQ(database.problems(), "");
}

TEST(RowReuse, ids_and_versions_stay_right_over_many_rounds) {
    for (const bool disk : {false, true}) {
        for (uint64_t seed = 1; seed <= (disk ? 1 : 10); ++seed) {
            SCOPED_TRACE(cat("seed ", seed, disk ? ", on disk" : ", in memory"));
            std::mt19937_64 random(seed);
            TemporaryDirectory directory;
            snapshot::Sizes sizes;
            sizes.rows_max = 1000;
            sizes.pending_bytes_max = 800;
            sizes.small_shard_bytes = 1;
            sizes.dead_rows_min = 1;
            TestDatabase database(disk ? directory.file("db") : "", sizes);
            make_pairs_collection(database, "a");
            Expected expected;
            uint64_t put = 0;
            for (int round = 0; round < 60; ++round) {
                const uint64_t first = random() % 1500;
                const uint64_t count = 1 + random() % 200;
                const uint64_t what = random() % 8;
                // Stay well below rows_max: up to a quarter of a file may be deleted entries, whose
                // rows cannot be reused before compaction.
                if (what < 4 && expected.size() + count < 480) {
                    const auto reply = database.run(request::Request{scattered(first, count), {}});
                    if (is_error(reply, "GRAPE_E_FULL")) {
                        database.run(R"({"optimize": {}})");
                    }
                    upsert(database, expected, first, count);
                    put += count;
                } else if (what < 6) {
                    remove(database, expected, first, 300);
                } else if (what == 6) {
                    database.run(R"({"optimize": {}})");
                } else if (disk) {
                    database.reopen();
                }
                expect_points(database, expected);
                if (testing::Test::HasFailure()) return;
            }
            EXPECT_GT(put, 1000u);
            EXPECT_EQ(database.problems(), "");
        }
    }
}

// Inserts about three times as many points as there are row numbers.
TEST(RowReuse, wraps_around) {
    constexpr uint32_t kRows = 65536;
    snapshot::Sizes sizes;
    sizes.rows_max = kRows;
    sizes.small_shard_bytes = 1;
    TestDatabase database("", sizes);
    make_pairs_collection(database, "a");
    Expected expected;
    constexpr uint64_t kStep = 20000;
    for (uint64_t round = 0; round < 10; ++round) {
        SCOPED_TRACE(round);
        upsert(database, expected, round * kStep, kStep);
        if (round >= 2) remove(database, expected, (round - 2) * kStep, kStep);
        database.run(R"({"optimize": {}})");
    }
    expect_points(database, expected);
    EXPECT_EQ(database.problems(), "");
    // Insert deleted ids again after their rows were reused.
    upsert(database, expected, 0, 100);
    expect_points(database, expected);
}

// Returns points without vectors, so that no segment refers to their rows.
request::UpsertPoints bare_points(uint64_t first, uint64_t count) {
    request::UpsertPoints out = pairs("points", first, count);
    for (request::PointInput& point : out.points) point.vectors.clear();
    return out;
}

// Runs all background work on another thread as soon as a commit is published.
class Drainer final : public commit::CommitObserver {
  public:
    Drainer(const GarbageCollector& garbage_collector, Background& background)
        : garbage_collector_(garbage_collector), background_(background) {}
    void on_published(const commit::StagedCommit&) noexcept override {
        EXPECT_TRUE(garbage_collector_.pending());
        thread_ = std::thread([this] { EXPECT_TRUE(background_.drain(true).ok()); });
    }
    void join() { thread_.join(); }

  private:
    const GarbageCollector& garbage_collector_;
    Background& background_;
    std::thread thread_;
};

// The garbage collector must know the deleted rows before readers see the deletion. Otherwise the
// rows could be reused too early.
TEST(RowReuse, a_row_is_not_given_again_before_it_was_purged) {
    snapshot::Sizes sizes;
    sizes.dead_rows_min = 1;
    EngineParts parts(sizes);
    Background background(parts.services(), *parts.commit_queue, *parts.garbage_collector);
    ASSERT_TRUE(parts.run(bare_points(0, 10)).ok());
    auto held = parts.services().snapshots.current();  // delays garbage collection
    Drainer drainer(*parts.garbage_collector, background);
    parts.commit_queue->observe({parts.garbage_collector.get(), &drainer});
    ASSERT_TRUE(parts.run(deletion("points", 0, 5)).ok());
    drainer.join();
    parts.commit_queue->observe({parts.garbage_collector.get()});
    ASSERT_TRUE(parts.run(bare_points(0, 5)).ok());
    held.reset();
    ASSERT_TRUE(background.drain(true).ok());
    EXPECT_EQ(parts.versions().size(), 10u);
    EXPECT_EQ(parts.versions().at(3), 3u);
    const auto found = verify::verify(parts.services(), *parts.services().snapshots.current());
    ASSERT_TRUE(found.ok());
    EXPECT_TRUE(found->problems.empty()) << found->problems.front();
}

// Inserts 10,000 points and deletes the oldest, so that at most 250 exist at a time. There is
// always a reader whose snapshot contains deleted points, so garbage collection never finishes.
TEST(RowReuse, a_sliding_window_stays_small) {
    snapshot::Sizes sizes = log_sizes();
    sizes.dead_rows_min = 1;
    sizes.small_shard_bytes = 1;
    EngineParts parts(sizes);
    Background background(parts.services(), *parts.commit_queue, *parts.garbage_collector);
    constexpr uint64_t kStep = 50, kLive = 200, kRounds = 200;
    for (uint64_t round = 0; round < kRounds; ++round) {
        const uint64_t first = round * kStep;
        ASSERT_TRUE(parts.run(pairs("points", first, kStep)).ok());
        const auto held = parts.services().snapshots.current();
        if (first >= kLive) {
            ASSERT_TRUE(parts.run(deletion("points", first - kLive, kStep)).ok());
        }
        ASSERT_TRUE(background.drain(true).ok());
        ASSERT_LE(parts.shard()->rows.high(), 4 * (kLive + kStep)) << round;
        ASSERT_LE(parts.services().files->totals().file_bytes, 300'000u) << round;
    }
    EXPECT_EQ(parts.vectors().size(), kLive);
    EXPECT_EQ(parts.vectors().begin()->first, kRounds * kStep - kLive);
    parts.reopen();
    EXPECT_EQ(parts.vectors().size(), kLive);
    const auto found = verify::verify(parts.services(), *parts.services().snapshots.current());
    ASSERT_TRUE(found.ok());
    EXPECT_TRUE(found->problems.empty()) << found->problems.front();
}

// Another commit changes the shard after reclaim_rows() has chosen the rows to free.
TEST(RowReuse, rows_come_back_beside_commits) {
    snapshot::Sizes sizes;
    sizes.dead_rows_min = 1;
    EngineParts parts(sizes);
    ASSERT_TRUE(parts.run(bare_points(0, 10)).ok());
    ASSERT_TRUE(parts.run(deletion("points", 0, 8)).ok());
    parts.services().snapshots.reclaim();
    ASSERT_TRUE(*parts.garbage_collector->step());
    std::promise<void> applying;
    std::promise<pid_t> started;
    const auto change = parts.change_of({bare_points(100, 1)});
    change->apply = [&, apply = change->apply](commit::StagedCommit& staged) {
        applying.set_value();
        EXPECT_TRUE(test::wait_until_asleep(started.get_future().get()));
        return apply(staged);
    };
    std::thread writer([&] { EXPECT_TRUE(parts.commit_queue->run(*change).ok()); });
    applying.get_future().wait();
    std::thread reclaimer([&] {
        started.set_value(gettid());
        const auto done =
            reclaim_rows(parts.services(), *parts.commit_queue, *parts.garbage_collector);
        EXPECT_TRUE(done.ok() && *done);
    });
    writer.join();
    reclaimer.join();
    EXPECT_EQ(parts.shard()->rows.high(), 11u);
    ASSERT_TRUE(parts.run(bare_points(200, 8)).ok());
    EXPECT_EQ(parts.shard()->rows.high(), 11u);
    EXPECT_EQ(parts.versions().size(), 11u);
}

}  // namespace
}  // namespace grape::engine::maintenance
