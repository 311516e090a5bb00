// Tests that searches on a disk request their reads together, so that they rarely wait.
#include <set>

#include "tests/unit/core/index/graph/graph_tester.h"

namespace grape::index::graph {
namespace {

// A blob on a disk that serves all announced reads while it waits for one.
class Disk final : public storage::Blob {
  public:
    explicit Disk(std::shared_ptr<storage::Blob> content) : content_(std::move(content)) {}

    base::Result<storage::BlobView> read(uint64_t offset, uint64_t size) const override {
        if (!arrived_.contains({offset, size})) {
            ++waits;
            ranges.insert({offset, size});
            arrived_ = ranges;
        }
        used.insert({offset, size});
        return content_->read(offset, size);
    }
    bool announce(uint64_t offset, uint64_t size) const override {
        EXPECT_LE(offset + size, content_bytes());
        ranges.insert({offset, size});
        return false;
    }
    bool waits_for_disk() const override { return is_slow; }
    void forget() {
        ranges = used = arrived_ = {};
        waits = 0;
    }
    uint64_t content_bytes() const override { return content_->content_bytes(); }
    storage::Placement placement() const override { return storage::Placement::cold; }
    base::Status verify() const override { return content_->verify(); }
    size_t heap_bytes() const override { return 0; }
    size_t mapped_bytes() const override { return 0; }
    const storage::BlobIdentity& identity() const override { return content_->identity(); }

    using Ranges = std::set<std::pair<uint64_t, uint64_t>>;
    bool is_slow = true;
    mutable size_t waits = 0;
    mutable Ranges ranges, used;  // all that were requested, and those that were read

  private:
    const std::shared_ptr<storage::Blob> content_;
    mutable Ranges arrived_;
};

void expect_few_rounds(const GraphShape& shape, const GraphBuildOptions& options = {},
                       bool ignores_packing = false) {
    const TestVectors vectors = make_vectors(shape, 4000, 2, 20);
    GraphFiles files;
    const auto section = files.write(build_graph(vectors, options));
    const auto disk = std::make_shared<Disk>(files.blob(section, storage::Placement::pinned));
    const auto graph = GraphSegment::open(disk, section.location, vectors.shape).value();
    GraphTester tester(vectors);
    size_t waits[2] = {}, requested[2] = {};
    for (size_t query = 0; query < vectors.queries.size(); ++query) {
        std::vector<uint32_t> rows[2];
        for (const size_t is_slow : {0u, 1u}) {
            disk->is_slow = is_slow != 0;
            disk->forget();
            const auto change = [&](GraphQuery& own) {
                own.codes.ignore_packing = ignores_packing;
            };
            for (const Candidate& each : tester.search(*graph, query, 10, change).found)
                rows[is_slow].push_back(each.row);
            waits[is_slow] += disk->waits;
            requested[is_slow] += disk->ranges.size();
            EXPECT_TRUE(disk->is_slow || disk->ranges == disk->used);
        }
        EXPECT_EQ(rows[0].size(), 10u);
        EXPECT_EQ(rows[0], rows[1]);
    }
    EXPECT_LT(waits[1], waits[0] * 6 / 10);
    EXPECT_LT(requested[1], requested[0] * 13 / 10);
}

TEST(DiskRounds, a_graph_with_sketches_requests_its_next_nodes) {
    expect_few_rounds(graph_shape(64));
}

TEST(DiskRounds, a_graph_without_sketches_requests_the_neighbours_of_a_node_together) {
    GraphBuildOptions options;
    expect_few_rounds(graph_shape(64, Distance::manhattan));
    options.packing = vector::codes::Packing::bits1;
    expect_few_rounds(graph_shape(64), options, true);
}

TEST(DiskRounds, a_file_requests_what_it_reads_for_vectors_of_any_size) {
    std::mt19937_64 random(1);
    const VectorShape shape{3, vector::VectorKind::multi, Datatype::f32, 4};
    std::vector<TestEntry> entries;
    for (uint32_t i = 0; i < 50; ++i)
        entries.push_back({{i, 1}, small_vector(random, 4 + i % 7 * 4)});
    TestFiles files;
    const TestFiles::Section section = files.write(shape, entries, {}, 100);
    const auto disk = std::make_shared<Disk>(section.blob);
    const auto file = files.open({disk, section.location}, shape, 1);
    disk->forget();
    for (uint32_t i = 0; i < 50; ++i) file->announce(i);
    const size_t waits = disk->waits;
    for (uint32_t i = 0; i < 50; ++i) EXPECT_TRUE(file->block(i, 1).ok());
    EXPECT_LE(disk->waits, waits + 1);
    EXPECT_TRUE(disk->ranges == disk->used);
}

}  // namespace
}  // namespace grape::index::graph
