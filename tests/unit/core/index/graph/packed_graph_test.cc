// Graphs whose searches compare only sketches.
#include "tests/unit/core/index/graph/graph_tester.h"

namespace grape::index::graph {
namespace {

using storage::Placement;
using vector::codes::Packing;

constexpr Packing kPackings[] = {Packing::bits0_5, Packing::bits1, Packing::bits1_5, Packing::bits2,
                                 Packing::bits4};

GraphBuildOptions packed_by(Packing packing, uint32_t threads = 1) {
    GraphBuildOptions options;
    options.packing = packing;
    options.threads = threads;
    return options;
}

TEST(PackedGraph, finds_most_of_the_nearest) {
    for (const Distance distance :
         {Distance::cosine, Distance::dot, Distance::euclid, Distance::manhattan}) {
        const TestVectors vectors = make_vectors(graph_shape(100, distance), 3000, 1);
        GraphTester tester(vectors);
        for (const Packing packing : kPackings) {
            SCOPED_TRACE(base::cat(int(distance), " ", int(packing)));
            GraphFiles files;
            const auto segment =
                files.open(files.write(build_graph(vectors, packed_by(packing))), vectors.shape);
            ASSERT_TRUE(segment->verify().ok());
            EXPECT_GE(tester.recall(*segment, 10), packing == Packing::bits0_5 ? 0.85 : 0.9);
            EXPECT_GE(tester.recall(*segment, 100), 0.95);
            const auto more = [](GraphQuery& query) { query.codes.oversampling = 40; };
            EXPECT_GE(tester.recall(*segment, 10, more), 0.97);
        }
    }
}

// The errors of the sketches grow with the distance of the query from their own cell.
TEST(PackedGraph, scores_enough_rows_of_a_cluster_far_from_the_query) {
    constexpr uint32_t kDim = 64, kCount = 2000;
    std::mt19937_64 random(3);
    const std::vector<float> near(kDim, 0), far = clumped(random, near, 3);
    TestVectors vectors = make_vectors(graph_shape(kDim), kCount, 1);
    std::vector<uint32_t> rows;
    for (uint32_t i = 0; i < kCount; ++i) {
        const auto values = i % 2 == 0 ? clumped(random, near, 0.05F) : clumped(random, far, 1);
        std::memcpy(&vectors.stored[i * vectors.shape.row_bytes()], values.data(),
                    vectors.shape.row_bytes());
        if (i % 2 != 0) rows.push_back(TestVectors::row(i));
    }
    for (std::vector<float>& query : vectors.queries) query = clumped(random, near, 0.05F);
    GraphFiles files;
    const auto segment =
        files.open(files.write(build_graph(vectors, packed_by(Packing::bits1))), vectors.shape);
    const std::vector<uint32_t> nodes = nodes_of(*segment, rows);
    const auto change = [&nodes](GraphQuery& query) {
        query.nodes = nodes;
        query.ef = kCount / 2;
    };
    const auto is_far = [](uint32_t row) { return TestVectors::index(row) % 2 != 0; };
    EXPECT_GE(GraphTester(vectors).recall(*segment, 10, change, is_far), 0.99);
}

TEST(PackedGraph, reaches_every_node_if_it_keeps_that_many) {
    constexpr uint32_t kCount = 4000;
    const TestVectors vectors = make_vectors(graph_shape(32), kCount, 1, 5);
    BuiltGraph graph = build_graph(vectors, packed_by(Packing::bits2));
    // No node has a link, and most are entry points of the last cell.
    graph.entrances.nodes = graph.order;
    graph.entrances.ends.back() = kCount;
    for (uint32_t node = 0; node < kCount; ++node) graph.set_links(node, {});
    GraphFiles files;
    const auto segment = files.open(files.write(graph), vectors.shape);
    for (size_t query = 0; query < vectors.queries.size(); ++query)
        EXPECT_EQ(GraphTester(vectors).search(*segment, query, kCount).found.size(), kCount);
}

TEST(PackedGraph, has_the_bits_of_its_packing) {
    const size_t sizes[] = {101, 197, 293, 389, 773};
    for (size_t i = 0; i < std::size(kPackings); ++i)
        EXPECT_EQ(SketchFormat::of(graph_shape(1536), kPackings[i]).bytes, sizes[i]);
    EXPECT_EQ(SketchFormat::of(graph_shape(1536, Distance::manhattan), Packing::bits0_5).dims,
              1536u);
}

void expect_equal(const GraphTester::Answer& a, const GraphTester::Answer& b) {
    ASSERT_TRUE(a.status.ok() && b.status.ok());
    EXPECT_EQ(a.reply.visits, b.reply.visits);
    ASSERT_EQ(a.found.size(), b.found.size());
    for (size_t i = 0; i < a.found.size(); ++i) EXPECT_EQ(a.found[i].row, b.found[i].row);
}

// Also with a filter whose rows are known, and with codes that are not packed.
TEST(PackedGraph, every_placement_gives_the_same_answers) {
    const std::string folder = ::testing::TempDir() + "grape_packed_placements";
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    const TestVectors vectors = make_vectors(graph_shape(70), 2000, 2, 10);
    GraphFiles files(folder);
    std::vector<uint32_t> rows;
    for (uint32_t i = 0; i < 2000; i += 3) rows.push_back(TestVectors::row(i));
    GraphTester tester(vectors);
    const auto ignore = [](GraphQuery& asked) { asked.codes.ignore_packing = true; };
    for (const Packing packing : {Packing::bits1, Packing::bits1_5, Packing::bits0_5}) {
        const auto section = files.write(build_graph(vectors, packed_by(packing)), 100);
        const auto pinned = files.open(section, vectors.shape, Placement::pinned);
        const std::vector<uint32_t> nodes = nodes_of(*pinned, rows);
        for (const auto placement : {Placement::cached, Placement::cold}) {
            const auto segment = files.open(section, vectors.shape, placement);
            for (size_t query = 0; query < vectors.queries.size(); ++query) {
                for (const bool by_rows : {false, true}) {
                    const auto change = [&](GraphQuery& asked) {
                        if (by_rows) asked.nodes = nodes;
                    };
                    expect_equal(tester.search(*segment, query, 10, change),
                                 tester.search(*pinned, query, 10, change));
                }
                expect_equal(tester.search(*segment, query, 10, ignore),
                             tester.search(*pinned, query, 10, ignore));
            }
            EXPECT_GE(tester.recall(*segment, 10, ignore), 0.99);
        }
    }
    std::filesystem::remove_all(folder);
}

TEST(PackedGraph, is_the_same_with_any_number_of_threads) {
    const TestVectors vectors = make_vectors(graph_shape(20), 1000, 3);
    for (const Packing packing : {Packing::bits2, Packing::bits0_5}) {
        const BuiltGraph one = build_graph(vectors, packed_by(packing));
        const BuiltGraph three = build_graph(vectors, packed_by(packing, 3));
        const size_t bytes = size_t{one.sketcher->format().bytes} * vectors.count();
        EXPECT_TRUE(std::equal(one.sketches, one.sketches + bytes, three.sketches));
    }
}

// A graph can be repacked without its vectors.
TEST(PackedGraph, continues_as_a_graph_with_another_packing) {
    const TestVectors vectors = make_vectors(graph_shape(30), 2000, 4);
    GraphFiles files;
    auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    const auto not_read = [](uint32_t, uint32_t, uint8_t*) {
        return base::Status::make_internal("no vector must be read");
    };
    for (const Packing packing :
         {Packing::bits1, Packing::bits0_5, Packing::none, Packing::bits4}) {
        auto builder =
            GraphBuilder::create(vectors.shape, packed_by(packing), {}, not_read, {segment, {}});
        ASSERT_TRUE(builder.ok()) << builder.status().to_string();
        ASSERT_TRUE((*builder)->run().ok());
        segment = files.open(files.write((*builder)->take()), vectors.shape);
        EXPECT_EQ(segment->packing(), packing);
        EXPECT_EQ(segment->count(), 2000u);
        ASSERT_TRUE(segment->verify().ok());
        EXPECT_GE(GraphTester(vectors).recall(*segment, 10), 0.95);
    }
}

TEST(PackedGraph, equal_vectors_and_few_vectors_can_be_packed) {
    for (const uint32_t count : {1u, 2u, 300u}) {
        TestVectors vectors = make_vectors(graph_shape(6), count, 5, 3);
        for (uint32_t i = 1; i < count; ++i) {
            std::copy_n(vectors.stored.begin(), 24, vectors.stored.begin() + 24 * i);
        }
        for (const Packing packing : kPackings) {
            GraphFiles files;
            const auto segment =
                files.open(files.write(build_graph(vectors, packed_by(packing))), vectors.shape);
            EXPECT_TRUE(segment->verify().ok());
            EXPECT_EQ(GraphTester(vectors).search(*segment, 0, 10).found.size(),
                      std::min(count, 10u));
        }
    }
}

// A changed byte is reported as corrupt or is harmless.
TEST(PackedGraph, damaged_bytes_are_harmless) {
    const TestVectors vectors = make_vectors(graph_shape(4), 12, 6, 1);
    for (const Packing packing : {Packing::bits1_5, Packing::bits0_5}) {
        GraphFiles files;
        const auto section = files.write(build_graph(vectors, packed_by(packing)));
        const auto blob = files.blob(section, Placement::pinned);
        const auto view = blob->read(0, static_cast<size_t>(blob->content_bytes()));
        const std::string content(base::as_text(view->bytes()));
        for (size_t at = 0; at < content.size(); ++at) {
            std::string damaged = content;
            damaged[at] = static_cast<char>(damaged[at] ^ 0xff);
            const auto changed = files.write_raw(damaged, section.location);
            const auto segment = GraphSegment::open(files.blob(changed, Placement::pinned),
                                                    changed.location, vectors.shape);
            if (!segment.ok()) {
                EXPECT_EQ(segment.status().code(), base::Code::corrupt);
                continue;
            }
            const base::Status verified = (*segment)->verify();
            EXPECT_TRUE(verified.ok() || verified.code() == base::Code::corrupt) << at;
            const base::Status searched = GraphTester(vectors).search(**segment, 0, 5).status;
            EXPECT_TRUE(searched.ok() || searched.code() == base::Code::corrupt) << at;
        }
    }
}

}  // namespace
}  // namespace grape::index::graph
