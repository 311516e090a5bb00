// Tests searches of listed rows in graphs that have sketches.
#include <gtest/gtest.h>

#include "tests/unit/core/index/graph/graph_tester.h"

namespace grape::index::graph {
namespace {

// The test vectors have every seventh row, and the others are copies and zero nodes.
BuiltGraph sketched_graph(const TestVectors& vectors, bool has_regions = true) {
    GraphBuildOptions options;
    if (has_regions) options.regions_nodes_min = 0;
    options.sketches_nodes_min = 0;
    options.block_bytes_max = 0;
    BuiltGraph graph = build_graph(vectors, options);
    std::vector<BuiltGraph::Copy> copies;
    for (uint32_t i = 0; i < vectors.count(); ++i) {
        copies.push_back({{TestVectors::row(i) + 1, 1}, TestVectors::row(i)});
    }
    graph.add_copies(copies);
    for (uint32_t i = 0; i < 2 * vectors.count(); ++i) {
        graph.add_zero_node({TestVectors::row(i / 2) + 2 + i % 2, 1});
    }
    return graph;
}

class Listed final : public RowTest {
  public:
    // Every second vector, by its own row or by that of its copy; a zero node; rows without nodes.
    explicit Listed(size_t count) {
        for (uint32_t i = 0; i < count + 10; i += 2) {
            for (const uint32_t more : {i % 4 / 2, 2u, 5u})
                rows.push_back(TestVectors::row(i) + more);
        }
    }
    bool may_match(uint32_t row) const override { return std::ranges::binary_search(rows, row); }
    base::Result<bool> matches(uint32_t row) override { return may_match(row); }
    uint64_t count_max() const override { return rows.size(); }

    std::vector<uint32_t> rows;
};

TEST(Sketches, rule_out_most_rows_and_keep_the_results) {
    for (const Distance distance : {Distance::cosine, Distance::dot, Distance::euclid}) {
        for (const auto& [dim, has_regions] : {std::pair(100u, false), {100, true}, {400, true}}) {
            SCOPED_TRACE(base::cat(int(distance), " ", dim));
            const TestVectors vectors = make_vectors(graph_shape(dim, distance),
                                                     dim == 100 && has_regions ? 6000 : 3000, dim);
            GraphFiles files;
            const auto segment =
                files.open(files.write(sketched_graph(vectors, has_regions)), vectors.shape);
            ASSERT_NE(segment->sketches(), nullptr);
            ASSERT_NE(segment->regions().empty(), has_regions);
            base::ChunkedBitset deleted;
            Listed listed(vectors.count());
            for (size_t i = 0; i < listed.rows.size() / 2; i += 9) {
                deleted.set(segment->find(listed.rows[i]).value(), 1);
            }
            GraphTester tester(vectors);
            size_t right = 0, visits = 0;
            for (size_t query = 0; query < vectors.queries.size(); ++query) {
                const auto truth = tester.exact(query, 10, [&](uint32_t row) {
                    const uint32_t own = listed.may_match(row) ? row : row + 1;
                    return listed.may_match(own) && !deleted.test(segment->find(own).value());
                });
                const auto answer = tester.search(*segment, query, 10, [&](GraphQuery& asked) {
                    asked.rows = &listed.rows;
                    asked.test = &listed;
                    asked.test_is_exact = true;
                    asked.deleted = &deleted;
                });
                for (const Candidate& each : answer.found) {
                    right +=
                        static_cast<size_t>(std::ranges::count(truth, each.key, &Candidate::key));
                }
                visits += answer.reply.visits;
            }
            EXPECT_GE(right, 495u);
            EXPECT_LT(visits, vectors.queries.size() * vectors.count() / 2 / 6);
        }
    }
}

TEST(Sketches, regions_put_near_rows_first) {
    const TestVectors vectors = make_vectors(graph_shape(128), 3000, 1);
    GraphFiles files;
    const auto segment = files.open(files.write(sketched_graph(vectors)), vectors.shape);
    std::vector<uint32_t> rows;
    for (uint32_t i = 0; i < 3000; ++i)
        rows.insert(rows.end(), {TestVectors::row(i), TestVectors::row(i) + 2});
    GraphTester tester(vectors);
    size_t early = 0;
    for (size_t query = 0; query < vectors.queries.size(); ++query) {
        const auto truth = tester.exact(query, 10, [](uint32_t) { return true; });
        const auto code = segment->codes(segment->find(truth[0].row).value(), 1).value();
        const std::vector<uint32_t> ordered = segment->regions().order(code.at(0), rows).rows;
        ASSERT_EQ(ordered.size(), 3000u);
        for (const Candidate& each : truth)
            early += std::ranges::find(ordered, each.row) - ordered.begin() < 300 ? 1 : 0;
    }
    EXPECT_GT(early, vectors.queries.size() * 9);
}

TEST(Sketches, are_left_out_if_they_would_not_help) {
    TestVectors vectors = make_vectors(graph_shape(256), 1000, 1);
    std::mt19937_64 random(1);
    const std::vector<float> noise = clumped(random, std::vector<float>(size_t{256} * 1000), 1);
    std::memcpy(vectors.stored.data(), noise.data(), vectors.stored.size());
    EXPECT_EQ(sketched_graph(vectors).sketches, nullptr);
}

TEST(Sketches, stand_hostile_bytes) {
    const TestVectors vectors = make_vectors(graph_shape(128), 600, 1);
    GraphFiles files;
    const GraphFiles::Section section = files.write(sketched_graph(vectors));
    const std::string content = files.content(section);
    const size_t bytes = files.open(section, vectors.shape)->sketch_records().size() + 256 * 128 +
                         TestVectors::row(600);
    const Listed listed(vectors.count());
    std::mt19937 random(1);
    size_t refused = 0;
    for (int round = 0; round < 100; ++round) {
        std::string damaged = content;
        for (int i = 0; i < 3000; ++i) {
            damaged[content.size() - 1 - random() % bytes] =
                static_cast<char>(random() % 2 == 0 ? 0xff : random());
        }
        const auto segment = files.open(files.write_raw(damaged, section.location), vectors.shape);
        const auto answer = GraphTester(vectors).search(
            *segment, 0, 10, [&](GraphQuery& asked) { asked.rows = &listed.rows; });
        ASSERT_EQ(answer.status.ok(), !segment->is_damaged());
        refused += answer.status.ok() ? 0 : 1;
    }
    EXPECT_GT(refused, 0u);
}

}  // namespace
}  // namespace grape::index::graph
