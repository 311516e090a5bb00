// Graphs with sketches: all formats, filters and deletions, clusters, and damaged files.
#include "core/index/dense/costs.h"
#include "tests/unit/core/index/graph/graph_tester.h"

namespace grape::index::graph {
namespace {

// Random vectors and queries that vary in only `rank` directions.
TestVectors vectors_of_rank(const GraphShape& shape, uint32_t count, uint32_t rank) {
    std::mt19937_64 random(rank);
    const std::vector<float> weights = clumped(random, std::vector<float>(shape.dim), 1);
    const auto draw = [&] {
        const std::vector<float> hidden = clumped(random, std::vector<float>(rank), 1);
        std::vector<float> out(shape.dim);
        for (uint32_t d = 0; d < shape.dim; ++d)
            out[d] = std::copysign(1.0F, weights[d]) * hidden[d % rank];
        return out;
    };
    TestVectors out{shape, std::vector<uint8_t>(count * shape.row_bytes()), {}};
    for (uint32_t i = 0; i < count; ++i) {
        vector::encode(draw(), shape.datatype, shape.distance,
                       out.stored.data() + i * shape.row_bytes());
    }
    for (int i = 0; i < 50; ++i) out.queries.push_back(draw());
    return out;
}

// The searches are short, so they match those that compare all codes only if the estimates are
// good.
TEST(SketchSearch, every_format_finds_as_much_as_all_codes) {
    for (const GraphShape& shape :
         {graph_shape(33, Distance::cosine), graph_shape(200, Distance::dot),
          graph_shape(257, Distance::dot), graph_shape(600), graph_shape(1025)}) {
        SCOPED_TRACE(shape.dim);
        const TestVectors vectors = vectors_of_rank(shape, 1000, 12);
        BuiltGraph graph = build_graph(vectors);
        GraphFiles files;
        GraphTester tester(vectors);
        const auto short_search = [](GraphQuery& query) { query.ef = 20; };
        const auto segment = files.open(files.write(graph), shape);
        const auto plain = files.open(files.write(without_sketches(std::move(graph))), shape);
        const double of_codes = tester.recall(*plain, 10, short_search);
        EXPECT_GE(of_codes, 0.9);
        EXPECT_TRUE(segment->verify().ok());
        EXPECT_GE(tester.recall(*segment, 10, short_search), of_codes - 0.02);
        EXPECT_LE(tester.search(*segment, 0, 10, short_search).reply.visits, 60u);
    }
}

// There are far more clusters than cells, so the errors of estimates exceed the clusters.
TEST(SketchSearch, visits_more_nodes_where_sketches_say_little) {
    TestVectors vectors = vectors_of_rank(graph_shape(48), 8000, 48);
    auto* const values = reinterpret_cast<float*>(vectors.stored.data());
    for (size_t i = 0; i < 8000 * 48; ++i)
        values[i] = vectors.queries[i / 48 % 50][i % 48] + values[i] / 8;
    std::mt19937_64 random(3);
    for (std::vector<float>& query : vectors.queries) query = clumped(random, query, 0.125F);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    EXPECT_GE(GraphTester(vectors).recall(*segment, 10), 0.995);
}

// The errors of estimates grow with the distance of their cell, here to many times those of the
// nearest one.
TEST(SketchSearch, finds_listed_nodes_that_are_far_from_the_query) {
    for (const uint32_t dim : {64u, 300u, 600u}) {
        TestVectors vectors = make_vectors(graph_shape(dim), 2000, 1);
        std::mt19937_64 random(dim);
        const std::vector<float> near(dim, 0), far = clumped(random, near, 3);
        std::vector<uint32_t> rows;
        for (uint32_t i = 0; i < 2000; ++i) {
            const auto values = i % 2 == 0 ? clumped(random, near, 0.05F) : clumped(random, far, 1);
            std::memcpy(&vectors.stored[i * vectors.shape.row_bytes()], values.data(),
                        vectors.shape.row_bytes());
            if (i % 2 != 0) rows.push_back(TestVectors::row(i));
        }
        for (std::vector<float>& query : vectors.queries) query = clumped(random, near, 0.05F);
        GraphFiles files;
        const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
        const std::vector<uint32_t> nodes = nodes_of(*segment, rows);
        const auto change = [&nodes](GraphQuery& query) { query.nodes = nodes; };
        const auto is_far = [](uint32_t row) { return TestVectors::index(row) % 2 != 0; };
        EXPECT_GE(GraphTester(vectors).recall(*segment, 10, change, is_far), 0.99) << dim;
    }
}

// Without links, a search has only its first nodes and the entry points.
TEST(SketchSearch, starts_next_to_the_query) {
    TestVectors vectors = vectors_of_rank(graph_shape(48), 4000, 12);
    BuiltGraph graph = build_graph(vectors);
    for (uint32_t node = 0; node < 4000; ++node) graph.set_links(node, {});
    for (uint32_t i = 0; i < vectors.queries.size(); ++i)
        std::memcpy(vectors.queries[i].data(), vectors.at(i), vectors.shape.row_bytes());
    GraphFiles files;
    const auto segment = files.open(files.write(graph), vectors.shape);
    EXPECT_GE(GraphTester(vectors).recall(*segment, 1), 0.9);
}

TEST(SketchSearch, costs_more_under_a_filter_if_the_stored_measurement_has_many_visits) {
    const TestVectors vectors = vectors_of_rank(graph_shape(48), 100, 12);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    const auto cost_with = [&](uint16_t visits) {
        segment->set_recall(
            RecallCurve::decode(RecallCurve{.steps = {}, .visits = visits}.encode()));
        return dense::Costs::visits_per_candidate(*segment);
    };
    EXPECT_EQ(cost_with(50), cost_with(0));
    EXPECT_GT(cost_with(400), 2 * cost_with(0));
}

TEST(SketchSearch, finds_results_behind_deleted_nodes) {
    const TestVectors vectors = vectors_of_rank(graph_shape(48), 3000, 12);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    ASSERT_GT(segment->defaults().slack, 0);
    GraphTester tester(vectors);
    // The deleted nodes form one region, which contains more and more of the queries.
    for (const uint32_t count : {300u, 1500u, 2900u}) {
        ChunkedBitset deleted;
        for (const Candidate& each : tester.exact(0, count))
            deleted.set(*segment->find(each.row), 1);
        std::vector<bool> live(vectors.count());
        for (uint32_t node = 0; node < segment->count(); ++node) {
            live[TestVectors::index(*segment->row(node))] = !deleted.test(node);
        }
        EXPECT_GE(tester.recall(
                      *segment, 10, [&](GraphQuery& query) { query.deleted = &deleted; },
                      [&](uint32_t row) -> bool { return live[TestVectors::index(row)]; }),
                  0.97)
            << count;
    }
    // The stopping rule must not end a search for many results early.
    EXPECT_GE(tester.recall(*segment, 500), 0.98);
}

TEST(SketchSearch, skips_far_nodes_that_fail_a_selective_filter) {
    struct OneIn25 final : RowTest {
        bool may_match(uint32_t row) const override { return TestVectors::index(row) % 25 == 0; }
        base::Result<bool> matches(uint32_t row) override { return may_match(row); }
        uint64_t count_max() const override { return UINT64_MAX; }
    } filter;
    const TestVectors vectors = vectors_of_rank(graph_shape(48), 8000, 12);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    GraphTester tester(vectors);
    const auto with_filter = [&](GraphQuery& query) {
        query.test = &filter;
        query.test_is_exact = true;
    };
    EXPECT_GE(tester.recall(*segment, 10, with_filter,
                            [&](uint32_t row) { return filter.may_match(row); }),
              0.98);
    uint64_t visits = 0;
    for (size_t query = 0; query < vectors.queries.size(); ++query)
        visits += tester.search(*segment, query, 10, with_filter).reply.visits;
    // 600 nodes are nearer than the last candidate, and the estimates of 760 say that they may be.
    EXPECT_LE(visits / vectors.queries.size(), 690u);
}

TEST(SketchSearch, leaves_tight_clusters_to_find_enough_results) {
    TestVectors vectors = vectors_of_rank(graph_shape(48), 2000, 48);
    auto* const values = reinterpret_cast<float*>(vectors.stored.data());
    // Ten clusters of 200 vectors, each around a query.
    for (size_t i = 0; i < 2000 * 48; ++i)
        values[i] = vectors.queries[i / 48 % 10][i % 48] + values[i] / 10;
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    GraphTester tester(vectors);
    for (size_t query = 0; query < 10; ++query) {
        for (const uint32_t k : {201u, 450u, 2000u}) {
            EXPECT_EQ(tester.search(*segment, query, k).found.size(), k) << query;
        }
    }
}

// Like texts of one word: vector i lies in the tight cluster i % kClusters. Like texts of two
// words, the queries and the last vectors lie between the clusters i and i + 1.
constexpr uint32_t kClusters = 20, kInClusters = 6000, kBetween = 20;
TestVectors clusters_and_mixtures() {
    constexpr uint32_t kDim = 64;
    std::mt19937_64 random(8);
    const auto draw = [&](size_t i, bool is_mixed) {
        std::vector<float> centre(kDim);
        centre[i % kClusters] = is_mixed ? 0.5F : 1;
        centre[(i + 1) % kClusters] = is_mixed ? 0.5F : 0;
        return clumped(random, centre, is_mixed ? 0.002F : 0.025F);
    };
    TestVectors out{graph_shape(kDim),
                    std::vector<uint8_t>(size_t{kInClusters + kBetween} * kDim * sizeof(float)),
                    {}};
    for (size_t i = 0; i < out.count(); ++i) {
        vector::encode(draw(i, i >= kInClusters), Datatype::f32, Distance::euclid,
                       out.stored.data() + i * out.shape.row_bytes());
    }
    for (size_t i = 0; i < 100; ++i) out.queries.push_back(draw(i, true));
    return out;
}

TEST(SketchSearch, finds_results_in_both_clusters_next_to_a_query) {
    TestVectors vectors = clusters_and_mixtures();
    vectors.stored.resize(kInClusters * vectors.shape.row_bytes());
    GraphFiles files;
    const auto section = files.write(build_graph(vectors));
    for (const auto placement : {storage::Placement::pinned, storage::Placement::cold}) {
        const auto segment = files.open(section, vectors.shape, placement);
        EXPECT_GE(
            GraphTester(vectors).recall(*segment, 10, [](GraphQuery& query) { query.ef = 14; }),
            0.92);
    }
}

TEST(GraphBuilder, links_a_vector_to_both_clusters_next_to_it) {
    const TestVectors vectors = clusters_and_mixtures();
    GraphBuildOptions options;
    options.ef = 30;
    const BuiltGraph graph = build_graph(vectors, options);
    const auto index_of = [&](uint32_t node) {
        return TestVectors::index(graph.entries[node].row);
    };
    size_t both = 0;
    for (uint32_t node = 0; node < vectors.count(); ++node) {
        if (index_of(node) < kInClusters) continue;
        std::vector<bool> linked(kClusters);
        const uint8_t* const links = graph.blocks.links(node);
        for (uint32_t i = 0; i < link_count(links, graph.degree); ++i) {
            const uint32_t other = index_of(link_at(links, i));
            if (other < kInClusters) linked[other % kClusters] = true;
        }
        both +=
            linked[index_of(node) % kClusters] && linked[(index_of(node) + 1) % kClusters] ? 1 : 0;
    }
    EXPECT_EQ(both, kBetween);
}

TEST(SketchSearch, equal_vectors_have_sketches) {
    TestVectors vectors = vectors_of_rank(graph_shape(300), 100, 1);
    std::fill(vectors.stored.begin(), vectors.stored.end(), 0);
    BuiltGraph graph = build_graph(vectors);
    GraphFiles files;
    const auto segment = files.open(files.write(graph), vectors.shape);
    EXPECT_EQ(GraphTester(vectors).search(*segment, 0, 10).found.size(), 10u);
}

// The checksums of the file are correct, as if it had been made by an attacker.
TEST(SketchSearch, damaged_bytes_are_harmless) {
    const TestVectors vectors = vectors_of_rank(graph_shape(260), 12, 4);
    const BuiltGraph graph = build_graph(vectors);
    GraphFiles original;
    const auto section = original.write(graph);
    const std::string content = original.content(section);
    for (size_t at = 0; at < content.size(); at += at < kGraphHeaderBytes ? 4 : 28) {
        for (const uint32_t value : {0u, 2u, 384u, 0x7F7FFFFFu, 0xFFFFFFFFu}) {
            std::string damaged = content;
            base::store_le(damaged.data() + at, value);
            GraphFiles files;
            const auto segment = GraphSegment::open(
                files.blob(files.write_raw(damaged, section.location), storage::Placement::pinned),
                section.location, vectors.shape);
            const base::Status status = segment.ok()
                                            ? GraphTester(vectors).search(**segment, 0, 5).status
                                            : segment.status();
            EXPECT_TRUE(status.ok() || status.code() == Code::corrupt) << at;
            EXPECT_TRUE(!segment.ok() || (*segment)->is_damaged() == !status.ok()) << at;
        }
    }
}

}  // namespace
}  // namespace grape::index::graph
