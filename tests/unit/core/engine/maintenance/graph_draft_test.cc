// Tests that builds continue from their drafts after a crash or a stop.
#include <gtest/gtest.h>

#include "core/engine/maintenance/graph_worker.h"
#include "core/engine/write/write_fields.h"
#include "core/index/dense/parts.h"
#include "core/index/upkeep/builds.h"
#include "tests/unit/core/engine/maintenance/graphs_fixture.h"
#include "tests/unit/core/engine/services_fixture.h"

namespace grape::engine::maintenance {
namespace {

snapshot::Sizes sizes_for_drafts(uint64_t nodes_min) {
    snapshot::Sizes sizes = sizes_for_graphs();
    sizes.draft_nodes_min = nodes_min;
    return sizes;
}

// 6,000 points in files.
class DraftedShard : public EngineParts {
  public:
    explicit DraftedShard(const snapshot::Sizes& sizes) : EngineParts(sizes) {
        for (uint64_t first = 0; first < 6000; first += 500) {
            EXPECT_TRUE(run(pairs("points", first, 500)).ok());
        }
        EXPECT_TRUE(flush().ok());
    }
    // Stops when it has linked `stop_at` nodes. Returns the nodes that a finished build has linked.
    std::optional<uint64_t> optimize(uint64_t stop_at = UINT64_MAX) {
        shard();  // loads it
        Background background(services(), *commit_queue, *garbage_collector);
        GraphWorker worker(services(), *commit_queue, background);
        bool stops = false;
        const auto stop = [&] { return stops |= worker.counts().building_linked >= stop_at; };
        if (!worker.optimize({}, stop).ok()) return std::nullopt;
        return worker.counts().vectors_linked;
    }
    // Lets the next `count` files of indexes succeed, and no later one.
    void allow_files(int count) {
        blobs->before_create = [this, count](storage::BlobKind kind) {
            if (kind != storage::BlobKind::graph) return Status();
            return ++files > count ? Status::make_io("no space left") : Status();
        };
        files = 0;
    }
    snapshot::VectorSegments segments() const { return shard()->vectors[0]; }
    void expect_only(bool has_graph) {
        EXPECT_EQ(segments().records().size(), 1u);
        EXPECT_EQ(has_graph ? segments().current() - count_unindexed(segments())
                            : count_partitioned(segments()),
                  segments().current());
        const auto verified = verify::verify(services(), *services().snapshots.current(), {});
        EXPECT_EQ(verified->problems, std::vector<std::string>());
    }

    int files = 0;
};

TEST(Drafts, a_stopped_build_links_only_the_rest_although_points_have_changed) {
    DraftedShard parts(sizes_for_drafts(8000));
    EXPECT_FALSE(parts.optimize(4000));
    EXPECT_FALSE(parts.segments().parts().graph);
    parts.reopen();
    ASSERT_TRUE(parts.run(deletion("points", 0, 600)).ok());
    ASSERT_TRUE(parts.run(pairs("points", 5900, 300)).ok());
    const uint64_t linked = parts.optimize().value();
    EXPECT_TRUE(linked > 1500 && linked < 2200) << linked;
    parts.expect_only(true);
}

TEST(Drafts, a_crash_loses_at_most_a_third) {
    DraftedShard parts(sizes_for_drafts(1000));
    parts.allow_files(4);  // at about 1,000, 2,000, 3,100 and 4,800 nodes
    EXPECT_FALSE(parts.optimize());
    parts.reopen();
    parts.allow_files(100);
    const uint64_t linked = parts.optimize().value();
    EXPECT_TRUE(linked > 0 && linked < 2000) << linked;
    parts.expect_only(true);
}

TEST(Drafts, end_with_the_need_for_a_graph) {
    DraftedShard parts(sizes_for_drafts(8000));
    EXPECT_FALSE(parts.optimize(4000));
    ASSERT_NE(parts.segments().parts().draft, nullptr);
    const uint64_t file = parts.segments().parts().draft->blob.file_number;
    ASSERT_TRUE(parts.run(deletion("points", 0, 5900)).ok());
    EXPECT_EQ(parts.optimize(), 0u);
    EXPECT_EQ(std::ranges::count(*parts.blobs->list(), file), 0);
    parts.reopen();
    EXPECT_EQ(parts.segments().parts().draft, nullptr);
}

TEST(Drafts, a_missing_one_only_costs_time) {
    DraftedShard parts(sizes_for_drafts(8000));
    EXPECT_FALSE(parts.optimize(4000));
    ASSERT_TRUE(parts.blobs->remove(parts.segments().parts().draft->blob.file_number).ok());
    EXPECT_EQ(parts.optimize(), 6000u);
    parts.expect_only(true);
}

TEST(Drafts, partitions_continue_whether_or_not_they_replace_a_graph) {
    for (const bool has_graph : {true, false}) {
        snapshot::Sizes sizes = sizes_for_drafts(8000);
        sizes.partition_vectors_min = 200;
        sizes.partition_build_bytes_max = kBytesFor1137;
        DraftedShard parts(sizes);
        if (has_graph) {
            EXPECT_EQ(parts.optimize(), 6000u);
            ASSERT_TRUE(parts.run(pairs("points", 6000, 2500)).ok());
        }
        parts.services().sizes.graph_bytes_max = 0;
        parts.allow_files(3);
        EXPECT_FALSE(parts.optimize());
        EXPECT_EQ(parts.segments().parts().graph.has_value(), has_graph);
        parts.reopen();
        parts.allow_files(100);
        EXPECT_EQ(parts.optimize(), 0u);
        EXPECT_EQ(parts.files, has_graph ? 5 : 3);
        EXPECT_FALSE(parts.segments().parts().partitions.parts()[0].file->has_traces());
        parts.expect_only(false);
    }
}

TEST(Drafts, a_tenant_index_continues_unless_optimize_must_erase_points) {
    // Between a deletion and `optimize`, the background may write no file, one, or all.
    for (const int later_files : {-1, 0, 1, 100}) {
        const bool deletes = later_files >= 0;
        snapshot::Sizes sizes = sizes_for_drafts(250);  // a file for each 1,000 points
        sizes.partition_vectors_min = 900;
        DraftedShard parts(sizes);
        for (uint64_t first = 0; first < 6000; first += 500) {
            ASSERT_TRUE(parts
                            .run(pairs("points", first, 500,
                                       *payload::encode_payload_text(
                                           base::cat(R"({"t": ")", first, "\"}"), "")))
                            .ok());
        }
        ASSERT_TRUE(parts.optimize());
        const auto create = request::decode::decode_request_json(
            R"({"create_field_index": {"collection_name": "points", "field_name": "t",
                "field_schema": {"type": "keyword", "is_tenant": true}}})",
            {});
        commit::Change change;
        std::vector<uint64_t> replaced;
        change.apply = [&](commit::StagedCommit& staged) {
            return write::apply_create_field(
                staged, std::get<request::CreateFieldIndex>(create->body), &replaced);
        };
        ASSERT_TRUE(parts.commit_queue->run(change).ok());
        parts.allow_files(4);
        EXPECT_FALSE(parts.optimize());
        EXPECT_EQ(parts.segments().parts().tenants.parts().size(), 4u);
        parts.reopen();
        if (deletes) {
            ASSERT_TRUE(parts.run(deletion("points", 0, 1)).ok() && parts.flush().ok());
            parts.allow_files(later_files);
            index::upkeep::Progress unused;
            IndexHost host(parts.services(), *parts.commit_queue, unused, {1, 0});
            const Status built = build_tenants(host, false);
            EXPECT_EQ(built.ok(), later_files == 100);
        }
        parts.allow_files(100);
        ASSERT_TRUE(parts.optimize());
        // The deletion also replaces the graph. Files from after it stay.
        EXPECT_EQ(parts.files, deletes ? 7 - std::min(later_files, 6) : 2);
        const snapshot::VectorSegments segments = parts.segments();
        EXPECT_EQ(segments.parts().draft, nullptr);
        EXPECT_EQ(segments.parts().tenants.current(segments.all), segments.current());
        for (const auto& part : segments.parts().tenants.parts())
            EXPECT_EQ(part.listed, part.file->rows());
        EXPECT_TRUE(segments.parts().tenants.verify(segments.all, parts.shard()->rows.high()).ok());
    }
}

TEST_F(Graphs, keep_their_links_and_their_recall_while_points_are_replaced) {
    TestDatabase database(path(), sizes_for_drafts(500));
    make(database);
    put(database, 0, 4000);
    database.run(R"({"optimize": {}})");
    for (uint64_t round = 1; round <= 8; ++round) {
        put(database, round % 4 * 1000, 1000);
        database.run(R"({"optimize": {}})");
        EXPECT_EQ(info(database).vectors_linked, 4000 + round * 1000);
    }
    EXPECT_EQ(graph_files().size(), 1u);
    expect_right(database);
}

}  // namespace
}  // namespace grape::engine::maintenance
