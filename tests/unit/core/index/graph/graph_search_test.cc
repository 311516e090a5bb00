// Graph search, with and without filters and deleted vectors. Recall is measured against exact
// search.
#include "core/index/graph/graph_search.h"

#include <set>

#include "core/index/graph/beam_search.h"
#include "tests/unit/core/index/graph/graph_tester.h"

namespace grape::index::graph {
namespace {

constexpr Distance kDistances[] = {Distance::cosine, Distance::dot, Distance::euclid,
                                   Distance::manhattan};

// A filter for which may_match() is already exact.
class SureTest : public RowTest {
  public:
    base::Result<bool> matches(uint32_t row) override { return may_match(row); }
    uint64_t count_max() const override { return UINT64_MAX; }
};

class EveryThird final : public SureTest {
  public:
    explicit EveryThird(uint32_t part = 3) : part_(part) {}
    bool may_match(uint32_t row) const override { return TestVectors::index(row) % part_ == 0; }

  private:
    const uint32_t part_;
};

TEST(GraphSearch, finds_most_of_the_nearest_by_every_distance_and_type) {
    for (const Distance distance : kDistances) {
        for (const Datatype datatype : {Datatype::f32, Datatype::f16, Datatype::u8}) {
            SCOPED_TRACE(base::cat(int(distance), " ", int(datatype)));
            const TestVectors vectors = make_vectors(graph_shape(24, distance, datatype), 3000, 1);
            GraphFiles files;
            const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
            EXPECT_GE(GraphTester(vectors).recall(*segment, 10), 0.97);
        }
    }
}

TEST(GraphSearch, more_effort_finds_more) {
    const TestVectors vectors = make_vectors(graph_shape(40), 6000, 2, 100);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    GraphTester tester(vectors);
    const auto recall = [&](uint32_t ef) {
        return tester.recall(*segment, 10, [&](GraphQuery& query) { query.ef = ef; });
    };
    EXPECT_GE(recall(0), 0.95);
    EXPECT_GE(recall(400), 0.995);
    EXPECT_LE(recall(10), recall(400));
}

TEST(GraphSearch, every_row_finds_itself) {
    TestVectors vectors = make_vectors(graph_shape(16), 2000, 3, 0);
    for (uint32_t i = 0; i < vectors.count(); ++i) {
        vectors.queries.push_back(floats_at(vectors.at(i), 16));
    }
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    GraphTester tester(vectors);
    size_t missed = 0;
    for (uint32_t i = 0; i < vectors.count(); ++i) {
        const auto answer = tester.search(*segment, i, 1);
        missed += answer.found.size() != 1 || answer.found[0].row != TestVectors::row(i) ? 1 : 0;
    }
    EXPECT_EQ(missed, 0u);
}

// If the matching rows are known, the search compares all their codes instead of following links.
// It must skip deleted rows and rows that are not in the graph.
TEST(GraphSearch, compares_listed_nodes_with_and_without_sketches) {
    for (const uint32_t dim : {24u, 48u}) {
        const TestVectors vectors = make_vectors(graph_shape(dim), 3000, 12);
        GraphFiles files;
        const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
        std::mt19937_64 random(12);
        for (const uint32_t part : {2u, 20u, 300u, 5000u}) {
            std::vector<uint32_t> rows;
            for (uint32_t i = 0; i < 3000; ++i) {
                if (random() % part == 0) rows.push_back(TestVectors::row(i));
            }
            const std::vector<uint32_t> nodes = nodes_of(*segment, rows);
            GraphTester tester(vectors);
            const auto asked = [&](GraphQuery& query) { query.nodes = nodes; };
            const auto matches = [&](uint32_t row) {
                return std::ranges::binary_search(rows, row);
            };
            EXPECT_GE(tester.recall(*segment, 10, asked, matches), 0.999) << part;
            EXPECT_EQ(tester.search(*segment, 0, 4000, asked).found.size(), nodes.size());
        }
    }
}

// Vector i equals vector i % 100, so each of the 100 linked nodes has three copies.
void expect_each_copy_once(uint32_t dim) {
    TestVectors vectors = make_vectors(graph_shape(dim), 100, 13);
    BuiltGraph graph = build_graph(vectors);
    const std::vector<uint8_t> distinct = vectors.stored;
    for (int i = 0; i < 3; ++i)
        vectors.stored.insert(vectors.stored.end(), distinct.begin(), distinct.end());
    std::vector<BuiltGraph::Copy> copies;
    for (uint32_t i = 100; i < 400; ++i)
        copies.push_back({{TestVectors::row(i), i}, TestVectors::row(i % 100)});
    graph.add_copies(copies);
    GraphFiles files;
    const auto segment = files.open(files.write(graph), vectors.shape);
    for (const uint32_t part : {1u, 2u, 3u, 7u, 150u}) {
        EveryThird test(part);
        std::vector<uint32_t> rows, found;
        for (uint32_t i = 0; i < 400; i += part) {
            rows.push_back(TestVectors::row(i));
        }
        const std::vector<uint32_t> nodes = nodes_of(*segment, rows);
        const auto answer = GraphTester(vectors).search(*segment, 0, 400, [&](GraphQuery& query) {
            query.nodes = nodes;
            query.test = &test;
        });
        for (const Candidate& each : answer.found) found.push_back(each.row);
        std::ranges::sort(found);
        EXPECT_EQ(found, rows) << part;
    }
}

TEST(GraphSearch, a_node_that_is_listed_for_several_copies_gives_each_once) {
    expect_each_copy_once(24);
    expect_each_copy_once(48);
}

TEST(GraphSearch, small_graphs_answer_exactly) {
    for (const uint32_t count : {1u, 2u, 3u, 10u, 40u, 100u}) {
        SCOPED_TRACE(count);
        const TestVectors vectors = make_vectors(graph_shape(5), count, count);
        GraphFiles files;
        const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
        GraphTester tester(vectors);
        EXPECT_EQ(tester.recall(*segment, 10), 1);
        const auto answer = tester.search(*segment, 0, 200);
        EXPECT_EQ(answer.found.size(), count);
        EXPECT_TRUE(answer.reply.complete);
    }
}

TEST(GraphSearch, hidden_nodes_lead_on_and_are_no_answers) {
    const TestVectors vectors = make_vectors(graph_shape(16), 4000, 4);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    ChunkedBitset hidden;
    std::vector<uint8_t> gone(vectors.count());
    std::mt19937_64 random(5);
    for (uint32_t node = 0; node < segment->count(); ++node) {
        if (random() % 5 != 0) continue;
        uint32_t row = 0;
        ASSERT_TRUE(segment->rows(node, std::span(&row, 1)).ok());
        hidden.set(node, 1);
        gone[TestVectors::index(row)] = 1;
    }
    const auto matches = [&](uint32_t row) { return gone[TestVectors::index(row)] == 0; };
    EXPECT_GE(GraphTester(vectors).recall(
                  *segment, 10, [&](GraphQuery& query) { query.deleted = &hidden; }, matches),
              0.97);
}

// The 500 nearest vectors are deleted. The search must pass through them to find others.
TEST(GraphSearch, finds_answers_behind_a_hidden_neighbourhood) {
    const TestVectors vectors = make_vectors(graph_shape(16), 3000, 6, 10);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    GraphTester tester(vectors);
    for (size_t query = 0; query < vectors.queries.size(); ++query) {
        ChunkedBitset hidden;
        std::vector<uint8_t> gone(vectors.count());
        for (const Candidate& each : tester.exact(query, 500)) {
            gone[TestVectors::index(each.row)] = 1;
            const auto node = segment->find(each.row);
            ASSERT_TRUE(node.ok());
            hidden.set(*node, 1);
        }
        const auto answer =
            tester.search(*segment, query, 10, [&](GraphQuery& asked) { asked.deleted = &hidden; });
        ASSERT_EQ(answer.found.size(), 10u);
        for (const Candidate& each : answer.found) {
            EXPECT_EQ(gone[TestVectors::index(each.row)], 0);
        }
    }
}

TEST(GraphSearch, a_filter_gives_matching_rows_at_every_share) {
    const TestVectors vectors = make_vectors(graph_shape(16), 6000, 7);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    GraphTester tester(vectors);
    for (const uint32_t part : {1u, 2u, 3u, 10u, 30u, 100u}) {
        SCOPED_TRACE(part);
        EveryThird filter(part);
        EXPECT_GE(tester.recall(
                      *segment, 10, [&](GraphQuery& query) { query.test = &filter; },
                      [&](uint32_t row) { return filter.may_match(row); }),
                  0.95);
    }
}

TEST(GraphSearch, a_filter_far_from_the_query_is_reached) {
    const TestVectors vectors = make_vectors(graph_shape(16), 3000, 8, 10);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    GraphTester tester(vectors);
    class Rows final : public SureTest {
      public:
        bool may_match(uint32_t row) const override {
            return allowed[TestVectors::index(row)] != 0;
        }
        std::vector<uint8_t> allowed;
    };
    for (size_t query = 0; query < vectors.queries.size(); ++query) {
        Rows filter;
        filter.allowed.assign(vectors.count(), 1);
        // Only the 100 farthest vectors match.
        for (const Candidate& each : tester.exact(query, 2900)) {
            filter.allowed[TestVectors::index(each.row)] = 0;
        }
        const auto answer =
            tester.search(*segment, query, 10, [&](GraphQuery& asked) { asked.test = &filter; });
        EXPECT_EQ(answer.found.size(), 10u);
        EXPECT_TRUE(answer.reply.complete);
    }
}

TEST(GraphSearch, stops_when_it_may_visit_no_more) {
    const TestVectors vectors = make_vectors(graph_shape(16), 3000, 9, 5);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    GraphTester tester(vectors);
    EveryThird none(1u << 30);
    const auto answer = tester.search(*segment, 0, 10, [&](GraphQuery& query) {
        query.test = &none;
        query.visits_max = 200;
    });
    EXPECT_FALSE(answer.reply.complete);
    EXPECT_GT(answer.reply.visits, 200u);
    EXPECT_LE(answer.reply.visits, 200u + 2 * kDegreeMax);
}

// The codes of all vectors depend on the longest one.
TEST(GraphSearch, one_long_vector_does_not_hide_the_others) {
    for (const uint32_t dim : {16u, 64u, 300u}) {
        for (const float longer : {3.0F, 10.0F}) {
            SCOPED_TRACE(base::cat(dim, " dimensions, ", longer));
            TestVectors vectors = make_vectors(graph_shape(dim, Distance::dot), 2000, 12);
            auto* values = reinterpret_cast<float*>(vectors.stored.data());
            for (uint32_t d = 0; d < dim; ++d) values[7 * dim + d] *= longer;
            GraphFiles files;
            const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
            EXPECT_GE(GraphTester(vectors).recall(*segment, 10), 0.95);
        }
    }
}

TEST(GraphSearch, equal_scores_go_by_the_order_of_rows) {
    TestVectors vectors = make_vectors(graph_shape(4), 400, 10, 1);
    for (uint32_t i = 1; i < vectors.count(); ++i) {
        std::memcpy(vectors.stored.data() + i * 16, vectors.stored.data(), 16);
    }
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    const auto answer =
        GraphTester(vectors).search(*segment, 0, 5, [](GraphQuery& query) { query.ef = 400; });
    ASSERT_EQ(answer.found.size(), 5u);
    for (uint32_t i = 0; i < 5; ++i) EXPECT_EQ(answer.found[i].row, TestVectors::row(i));
}

// Results from other segments limit how many candidates are scored exactly.
TEST(GraphSearch, shares_its_bound) {
    const TestVectors vectors = make_vectors(graph_shape(16), 2000, 11, 1);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    GraphTester tester(vectors);
    const auto answer =
        tester.search(*segment, 0, 10, [](GraphQuery& query) { query.top->limit_bound(-1); });
    EXPECT_TRUE(answer.found.empty());
    EXPECT_LT(answer.reply.scored, tester.search(*segment, 0, 10).reply.scored);
}

TEST(GraphSearch, every_placement_gives_the_same_answers) {
    const std::string folder = ::testing::TempDir() + "grape_graph_placements";
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    const TestVectors vectors = make_vectors(graph_shape(70), 2500, 12, 20);
    GraphFiles files(folder);
    const auto section = files.write(build_graph(vectors), 100);
    EveryThird filter;
    for (const bool filtered : {false, true}) {
        const auto change = [&](GraphQuery& query) { query.test = filtered ? &filter : nullptr; };
        std::vector<std::vector<Candidate>> first;
        std::vector<uint32_t> scored;
        for (const auto placement :
             {storage::Placement::pinned, storage::Placement::cached, storage::Placement::cold}) {
            const auto segment = files.open(section, vectors.shape, placement);
            ASSERT_TRUE(segment->verify().ok());
            ASSERT_EQ(!segment->is_in_memory(), placement == storage::Placement::cold);
            GraphTester tester(vectors);
            for (size_t query = 0; query < vectors.queries.size(); ++query) {
                const auto answer = tester.search(*segment, query, 10, change);
                ASSERT_TRUE(answer.status.ok()) << answer.status.to_string();
                if (placement == storage::Placement::pinned) {
                    first.push_back(answer.found);
                    scored.push_back(answer.reply.scored);
                    continue;
                }
                ASSERT_EQ(answer.reply.scored, scored[query]);
                ASSERT_EQ(answer.found.size(), first[query].size());
                for (size_t i = 0; i < answer.found.size(); ++i) {
                    ASSERT_EQ(answer.found[i].row, first[query][i].row);
                    ASSERT_EQ(answer.found[i].key, first[query][i].key);
                }
            }
        }
    }
    std::filesystem::remove_all(folder);
}

TEST(GraphSearch, a_failing_score_ends_the_search) {
    const TestVectors vectors = make_vectors(graph_shape(8), 300, 13, 1);
    GraphFiles files;
    const auto segment = files.open(files.write(build_graph(vectors)), vectors.shape);
    const auto answer = GraphTester(vectors).search(*segment, 0, 10, [](GraphQuery& query) {
        query.exact_keys = [](std::span<const GraphCandidate>, std::span<float>) {
            return base::Status::make_io("a disk");
        };
    });
    EXPECT_EQ(answer.status.code(), Code::io);
}

}  // namespace
}  // namespace grape::index::graph
