// Tests flushes and compaction: readers see the same data before, during and after them and after
// reopening, and concurrent writes are not lost.
#include "core/engine/maintenance/compaction.h"

#include <random>

#include "core/engine/maintenance/compaction_choice.h"
#include "core/engine/read/search_points.h"
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine::maintenance {
namespace {

struct Seen {
    std::map<uint64_t, uint64_t> versions;
    std::map<uint64_t, std::vector<float>> vectors;
    friend bool operator==(const Seen&, const Seen&) = default;
};
Seen seen(const EngineParts& parts) {
    return {parts.versions(), parts.vectors()};
}

std::string problems(const EngineParts& parts) {
    const auto view = parts.services().snapshots.current();
    std::string out;
    const auto found = verify::verify(parts.services(), *view);
    EXPECT_TRUE(found.ok());
    for (const std::string& each : found->problems) out += each + "\n";
    return out;
}

request::DeleteVectors without_vector(uint64_t first, uint64_t count) {
    request::DeleteVectors out;
    out.collection = "points";
    out.selection = deletion("points", first, count).selection;
    out.names = {""};
    return out;
}

std::vector<uint32_t> segments_in_files(const EngineParts& parts) {
    std::vector<uint32_t> out;
    for (const index::SegmentView& segment : parts.shard()->vectors[0].all) {
        if (segment.data->in_file()) out.push_back(segment.data->id());
    }
    return out;
}
size_t file_count(const EngineParts& parts) {
    return parts.services().blobs->list()->size();
}

TEST(Compaction, a_flush_moves_tails_into_a_file) {
    EngineParts parts(log_sizes());
    ASSERT_TRUE(parts.run(pairs("points", 0, 50)).ok());  // vector log
    ASSERT_TRUE(parts.run(pairs("points", 45, 6)).ok());  // in the batch
    ASSERT_TRUE(parts.run(deletion("points", 3, 4)).ok());
    const Seen before = seen(parts);
    EXPECT_EQ(parts.keys(storage::Tree::pending), 6u);
    EXPECT_EQ(parts.keys(storage::Tree::logs), 1u);
    const auto flushed = run_compaction(parts.services(), *parts.commit_queue, {1, {}});
    ASSERT_TRUE(flushed.ok());
    EXPECT_EQ(*flushed, 47u);  // deleted vectors are not copied
    EXPECT_EQ(seen(parts), before);
    EXPECT_EQ(segments_in_files(parts).size(), 1u);
    EXPECT_EQ(parts.shard()->unflushed_bytes, 0u);
    EXPECT_EQ(parts.shard()->checkpoint, 3u);
    EXPECT_EQ(parts.keys(storage::Tree::pending), 0u);
    EXPECT_EQ(parts.keys(storage::Tree::logs), 0u);
    EXPECT_TRUE(parts.services().log->list()->empty());
    EXPECT_EQ(parts.commit(), 4u);  // a flush is not a commit
    EXPECT_EQ(problems(parts), "");
    parts.reopen();
    EXPECT_EQ(seen(parts), before);
    EXPECT_EQ(problems(parts), "");
}

TEST(Compaction, a_growing_collection_has_few_files_and_small_joins) {
    snapshot::Sizes sizes = log_sizes();
    sizes.vector_file_bytes = 1;
    sizes.vector_files_max = 12;
    EngineParts parts(sizes);
    constexpr uint64_t kFlushes = 64, kPoints = 1500;
    uint64_t joined = 0, chunks = 0;
    for (uint64_t flushes = 1; flushes <= kFlushes; ++flushes) {
        ASSERT_TRUE(parts.run(pairs("points", (flushes - 1) * kPoints, kPoints)).ok());
        ASSERT_TRUE(run_compaction(parts.services(), *parts.commit_queue, {1, {}}).ok());
        chunks += parts.shard()->row_files->files().back()->chunks().size();
        const auto snapshot = parts.services().snapshots.current();
        const CompactionPlan plan = compaction_plan(
            sizes, *snapshot->state().collections.find(1)->collection, *parts.shard());
        if (plan.merge()) {
            const uint64_t written =
                run_compaction(parts.services(), *parts.commit_queue, plan).value();
            EXPECT_LE(written * 2, flushes * kPoints);
            joined += written;
        }
        ASSERT_LE(segments_in_files(parts).size(), sizes.vector_files_max);
        ASSERT_LE(parts.shard()->row_files->files().size(), 4u);
    }
    EXPECT_LE(joined, 2 * kFlushes * kPoints);
    EXPECT_LE(chunks, 4 * kFlushes);
    const Seen before = seen(parts);
    parts.reopen();
    EXPECT_EQ(seen(parts), before);
    EXPECT_EQ(problems(parts), "");
}

TEST(Compaction, a_collection_that_is_gone_is_no_error) {
    EngineParts parts;
    const auto done = run_compaction(parts.services(), *parts.commit_queue, {99, {}});
    ASSERT_TRUE(done.ok());
    EXPECT_EQ(*done, 0u);
    EXPECT_EQ(file_count(parts), 0u);
}

TEST(Compaction, lost_vectors_stay_lost) {
    EngineParts parts;
    ASSERT_TRUE(parts.run(pairs("points", 0, 10)).ok());
    ASSERT_TRUE(parts.flush().ok());
    ASSERT_TRUE(parts.run(without_vector(2, 3)).ok());
    ASSERT_TRUE(parts.flush().ok());
    EXPECT_EQ(parts.vectors().size(), 7u);
    EXPECT_EQ(parts.versions().size(), 10u);
    // The tombstones are now in a file. Without row files, only they record the deletion.
    EXPECT_EQ(parts.keys(storage::Tree::pending), 0u);
    const Seen before = seen(parts);
    parts.reopen();
    EXPECT_EQ(seen(parts), before);
    // Compaction of the second file alone must keep the tombstones, because the first file still
    // contains the vectors.
    const std::vector<uint32_t> runs = segments_in_files(parts);
    ASSERT_EQ(runs.size(), 2u);
    ASSERT_TRUE(parts.flush({runs[1]}).ok());
    EXPECT_EQ(seen(parts), before);
    parts.reopen();
    EXPECT_EQ(seen(parts), before);
    // Compaction of all files removes the vectors, so no tombstones are needed.
    ASSERT_TRUE(parts.flush(segments_in_files(parts)).ok());
    EXPECT_EQ(seen(parts), before);
    EXPECT_EQ(problems(parts), "");
    parts.reopen();
    EXPECT_EQ(seen(parts), before);
    EXPECT_EQ(segments_in_files(parts).size(), 1u);
}

TEST(Compaction, a_merge_leaves_dead_vectors_behind) {
    EngineParts parts;
    ASSERT_TRUE(parts.run(pairs("points", 0, 100)).ok());
    ASSERT_TRUE(parts.flush().ok());
    ASSERT_TRUE(parts.run(deletion("points", 0, 60)).ok());
    ASSERT_TRUE(parts.run(pairs("points", 60, 10)).ok());
    const Seen before = seen(parts);
    ASSERT_TRUE(parts.flush(segments_in_files(parts)).ok());
    ASSERT_EQ(segments_in_files(parts).size(), 1u);
    const auto& segment = parts.shard()->vectors[0].all[0];
    EXPECT_EQ(segment.length, 40u);
    EXPECT_TRUE(segment.deleted.empty());
    EXPECT_EQ(seen(parts), before);
    parts.services().snapshots.reclaim();
    EXPECT_EQ(file_count(parts), 2u);  // vectors and rows
    parts.reopen();
    EXPECT_EQ(seen(parts), before);
    EXPECT_EQ(problems(parts), "");
}

TEST(Compaction, old_files_go_when_their_last_reader_does) {
    EngineParts parts;
    ASSERT_TRUE(parts.run(pairs("points", 0, 20)).ok());
    ASSERT_TRUE(parts.flush().ok());
    auto held = parts.services().snapshots.current();
    ASSERT_TRUE(parts.flush(segments_in_files(parts)).ok());
    parts.services().snapshots.reclaim();
    EXPECT_EQ(file_count(parts), 4u);
    request::QueryPoints query;
    query.collection = "points";
    const std::vector<float> values = {1, 0};
    query.query =
        request::Nearest{request::VectorData{values.data(), vector::Datatype::f32, 2, nullptr}};
    EXPECT_EQ(read::query_points(parts.services(), *held, query)->points.size(), 10u);
    held.reset();
    parts.services().snapshots.reclaim();
    EXPECT_EQ(file_count(parts), 2u);
}

// Tests writes during a flush or compaction, after the in-memory segments are sealed and before the
// new file is published.
class ChangedDuringCompaction : public testing::TestWithParam<bool> {};

TEST_P(ChangedDuringCompaction, what_changes_is_not_lost) {
    const bool merge = GetParam();
    EngineParts parts(log_sizes());
    ASSERT_TRUE(parts.run(pairs("points", 0, 300)).ok());
    if (merge) {
        ASSERT_TRUE(parts.flush().ok());
        ASSERT_TRUE(parts.run(pairs("points", 250, 100)).ok());
    }
    std::vector<std::function<void()>> meanwhile = {
        [&] { EXPECT_TRUE(parts.run(deletion("points", 10, 5)).ok()); },
        [&] { EXPECT_TRUE(parts.run(pairs("points", 20, 5)).ok()); },
        [&] { EXPECT_TRUE(parts.run(without_vector(30, 5)).ok()); },
        [&] { EXPECT_TRUE(parts.run(pairs("points", 400, 20)).ok()); },  // uses the vector log
        [&] {
            // Points that are deleted and inserted again get new rows.
            EXPECT_TRUE(parts.run(deletion("points", 40, 5)).ok());
            EXPECT_TRUE(parts.run(pairs("points", 40, 5)).ok());
        },
    };
    Seen expected;
    parts.blobs->before_create = [&](storage::BlobKind) {
        for (const auto& each : meanwhile) each();
        meanwhile.clear();
        expected = seen(parts);
        return Status();
    };
    const auto runs = segments_in_files(parts);
    ASSERT_TRUE(parts.flush(merge ? runs : std::vector<uint32_t>()).ok());
    parts.blobs->before_create = nullptr;
    EXPECT_EQ(seen(parts), expected);
    EXPECT_EQ(problems(parts), "");
    EXPECT_EQ(parts.keys(storage::Tree::logs), 1u);
    parts.reopen();
    EXPECT_EQ(seen(parts), expected);
    EXPECT_EQ(problems(parts), "");
    ASSERT_TRUE(parts.flush().ok());
    EXPECT_EQ(seen(parts), expected);
    EXPECT_EQ(parts.keys(storage::Tree::logs), 0u);
    parts.reopen();
    EXPECT_EQ(seen(parts), expected);
    EXPECT_EQ(problems(parts), "");
}

INSTANTIATE_TEST_SUITE_P(Kinds, ChangedDuringCompaction, testing::Bool(), [](const auto& each) {
    return each.param ? std::string("of_a_merge") : std::string("of_a_flush");
});

TEST(Compaction, a_collection_dropped_meanwhile_leaves_no_file) {
    EngineParts parts;
    ASSERT_TRUE(parts.run(pairs("points", 0, 20)).ok());
    bool dropped = false;
    parts.blobs->before_create = [&](storage::BlobKind) {
        if (dropped) return Status();
        dropped = true;
        bool existed = false;
        commit::Change change;
        change.apply = [&](commit::StagedCommit& staged) {
            return write::apply_delete(staged, {"points"}, &existed);
        };
        return parts.commit_queue->run(change);
    };
    EXPECT_TRUE(parts.flush().ok());
    parts.blobs->before_create = nullptr;
    parts.services().snapshots.reclaim();
    EXPECT_EQ(file_count(parts), 0u);
    parts.reopen();
    EXPECT_EQ(file_count(parts), 0u);
}

TEST(Compaction, a_disk_that_is_full_leaves_everything_as_it_was) {
    EngineParts parts(log_sizes());
    ASSERT_TRUE(parts.run(pairs("points", 0, 50)).ok());
    for (const auto kind : {storage::BlobKind::vectors, storage::BlobKind::rows}) {
        const Seen before = seen(parts);
        parts.blobs->before_create = [kind](storage::BlobKind created) {
            return created == kind ? Status::make_io("no space left") : Status();
        };
        EXPECT_EQ(parts.flush().code(), Code::io);
        EXPECT_EQ(file_count(parts), 0u);
        EXPECT_EQ(seen(parts), before);
        EXPECT_TRUE(parts.commit_queue->health().ok());
        ASSERT_TRUE(parts.run(pairs("points", 7, 1)).ok());
    }
    parts.blobs->before_create = nullptr;
    const Seen now = seen(parts);
    ASSERT_TRUE(parts.flush().ok());
    EXPECT_EQ(seen(parts), now);
    EXPECT_EQ(problems(parts), "");
    parts.reopen();
    EXPECT_EQ(seen(parts), now);
}

TEST(Compaction, a_store_that_fails_at_the_end_is_read_only_and_reopens) {
    for (const bool arrives : {false, true}) {
        SCOPED_TRACE(arrives);
        EngineParts parts(log_sizes());
        ASSERT_TRUE(parts.run(pairs("points", 0, 50)).ok());
        const Seen before = seen(parts);
        parts.store->failed_batches_arrive = arrives;
        // The row file is created last. The next write to the store registers both files.
        parts.blobs->before_create = [&](storage::BlobKind kind) {
            if (kind != storage::BlobKind::rows) return Status();
            parts.store->before_write = [](const storage::WriteBatch&, storage::Sync) {
                return Status::make_unknown_outcome("gone");
            };
            return Status();
        };
        EXPECT_FALSE(parts.flush().ok());
        parts.store->before_write = nullptr;
        parts.blobs->before_create = nullptr;
        EXPECT_EQ(seen(parts), before);
        EXPECT_EQ(parts.run(pairs("points", 1, 1)).code(), Code::readonly);
        parts.reopen();
        EXPECT_EQ(seen(parts), before);
        EXPECT_EQ(problems(parts), "");
        EXPECT_EQ(file_count(parts), arrives ? 2u : 0u);
    }
}

// Compares the collection with a map after random writes, flushes, compactions and crashes.
TEST(Compaction, a_large_table_of_rows_waits_for_more_changes) {
    const auto leaves_at_flush = [](uint32_t rows, uint64_t bytes_max) {
        snapshot::Sizes sizes;
        sizes.flush_row_bytes = 100'000;
        sizes.flush_row_bytes_max = bytes_max;
        snapshot::ShardState state(1);
        state.rows.raise_high(rows);
        uint32_t leaves = 0;
        for (; !wants_flush(sizes, state, false); ++leaves)
            state.rows.insert(leaves * snapshot::RowLeaf::kRows, payload::PointId::number(1), 1);
        return static_cast<double>(leaves);
    };
    const double few = leaves_at_flush(10'000, 1U << 30);
    EXPECT_NEAR(leaves_at_flush(1'000'000, 1U << 30) / few, 40, 2);
    EXPECT_NEAR(leaves_at_flush(1'000'000, 500'000) / few, 5, 0.5);
}

TEST(Compaction, agrees_with_a_map_over_many_rounds) {
    for (uint64_t seed = 1; seed <= 12; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937_64 random(seed);
        EngineParts parts(log_sizes());
        std::map<uint64_t, std::vector<float>> points;  // empty: no vector
        const auto change = [&] {
            const uint64_t first = random() % 200;
            const uint64_t count = 1 + random() % 30;
            const uint64_t kind = random() % 4;
            const request::PointOperation operation =
                kind < 2    ? request::PointOperation(pairs("points", first, count))
                : kind == 2 ? request::PointOperation(deletion("points", first, count))
                            : request::PointOperation(without_vector(first, count));
            ASSERT_TRUE(parts.run(operation).ok());
            for (uint64_t id = first; id < first + count; ++id) {
                if (kind < 2) points[id] = {static_cast<float>(id % 1000), 0};
                if (kind == 2) points.erase(id);
                if (kind == 3 && points.contains(id)) points[id].clear();
            }
        };
        parts.blobs->before_create = [&](storage::BlobKind) {
            if (random() % 2 == 0) change();
            return Status();
        };
        for (int round = 0; round < 60; ++round) {
            const uint64_t what = random() % 12;
            if (what < 7) change();
            if (what == 7 || what == 8) {
                ASSERT_TRUE(parts.flush().ok());
            }
            if (what == 9) {
                std::vector<uint32_t> runs;
                for (const uint32_t run : segments_in_files(parts)) {
                    if (random() % 2 == 0) runs.push_back(run);
                }
                ASSERT_TRUE(parts.flush(runs).ok());
            }
            if (what == 10) {
                for (int i = 0; i < 5; ++i) ASSERT_TRUE(parts.garbage_collector->step().ok());
            }
            if (what == 11) parts.reopen();
            parts.services().snapshots.reclaim();
            std::map<uint64_t, std::vector<float>> vectors;
            for (const auto& [id, values] : points) {
                if (!values.empty()) vectors[id] = values;
            }
            ASSERT_EQ(parts.vectors(), vectors) << round;
            ASSERT_EQ(parts.versions().size(), points.size()) << round;
            ASSERT_EQ(problems(parts), "") << round;
        }
    }
}

}  // namespace
}  // namespace grape::engine::maintenance
