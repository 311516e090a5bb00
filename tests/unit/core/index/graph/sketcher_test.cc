// The parts of a search with sketches, compared with plain oracles.
#include <map>
#include <set>

#include "core/index/graph/beam_search.h"
#include "tests/unit/core/index/graph/graph_fixture.h"

namespace grape::index::graph {
namespace {

struct Errors {
    double mean = 0, deviation = 0;  // in the deviations that SketchQuery states
};

Errors errors_of(const GraphShape& shape, vector::codes::Packing packing) {
    const TestVectors vectors = make_vectors(shape, 600, shape.dim, 20);
    const BuiltGraph graph = build_graph(vectors, {.ef = 10, .packing = packing});
    const auto kernel = vector::codes::code_distances(shape.measure());
    AlignedBytes code(shape.code_bytes());
    std::vector<float> encoded(shape.dim), scratch;
    SketchQuery query;
    double sum = 0, squares = 0, count = 0;
    for (const std::vector<float>& values : vectors.queries) {
        vector::encode_query(values, shape.datatype, shape.distance, encoded.data());
        graph.scale.encode_query(encoded.data(), code.data(), scratch);
        query.start(*graph.sketcher, code.data());
        std::multimap<uint32_t, uint32_t> nodes;  // by distance
        for (uint32_t node = 0; node < 600; ++node) {
            const uint8_t* const own = graph.blocks.code(node);
            uint32_t distance = 0;
            kernel(code.data(), &own, 1, shape.code_bytes(), &distance);
            nodes.emplace(distance, node);
        }
        nodes.erase(std::next(nodes.begin(), 20), nodes.end());
        for (const auto& [distance, node] : nodes) {
            query.estimate({graph.sketches, graph.sketcher->format().bytes, &node, 1}, 0);
            const double error = (query.estimate_of(0) - static_cast<float>(distance)) /
                                 query.deviation_of(graph.sketch(node), distance);
            sum += error;
            squares += error * error;
            ++count;
        }
    }
    return {sum / count, std::sqrt(squares / count)};
}

TEST(Sketches, estimate_near_nodes_as_well_as_they_say) {
    for (const Distance distance : {Distance::cosine, Distance::dot, Distance::euclid}) {
        using enum vector::codes::Packing;
        for (const auto& [dim, packing] : {std::pair(32u, none),
                                           {100, none},
                                           {224, none},
                                           {225, none},
                                           {640, none},
                                           {1100, none},
                                           {100, bits0_5},
                                           {300, bits1_5},
                                           {70, bits4}}) {
            SCOPED_TRACE(base::cat(dim, " ", static_cast<int>(distance), " ", int(packing)));
            const Errors errors = errors_of(graph_shape(dim, distance), packing);
            EXPECT_LT(std::fabs(errors.mean), 0.5);
            EXPECT_LT(errors.deviation, 1.3);
            EXPECT_GT(errors.deviation, 0.4);
        }
    }
}

TEST(Sketches, take_at_most_two_lines_of_the_cache) {
    for (uint32_t dim = 1; dim <= 5000; ++dim) {
        const size_t bytes = SketchFormat::of(graph_shape(dim)).bytes;
        ASSERT_EQ(bytes == 0, dim < 32);
        ASSERT_LE(bytes, dim <= 640 ? 64u : 128u) << dim;
    }
    EXPECT_EQ(SketchFormat::of(graph_shape(100, Distance::manhattan)).bytes, 0u);
}

TEST(Frontier, gives_all_nodes_below_the_limit_about_in_order) {
    std::mt19937_64 random(1);
    Frontier frontier;
    std::array<float, Frontier::batch_size> estimates{};
    for (int round = 0; round < 50; ++round) {
        frontier.clear();
        const auto draw = [&] { return std::exp2(static_cast<float>(random() % 3000) / 100); };
        const float limit = draw() * 1.003F;
        std::vector<float> all;  // by turn
        std::set<std::pair<float, uint32_t>> left;
        while (all.size() < 600 || !left.empty()) {
            if (all.size() < 600 && random() % 8 == 0) {
                std::ranges::generate(estimates, draw);
                const auto first = static_cast<uint32_t>(all.size());
                const size_t count = 1 + random() % estimates.size();
                for (uint32_t i = 0; i < count; ++i) {
                    all.push_back(estimates[i]);
                    if (estimates[i] < limit) left.emplace(estimates[i], first + i);
                }
                frontier.add(estimates.data(), first, count);
                continue;
            }
            const auto [estimate, turn] = frontier.take(limit);
            ASSERT_EQ(turn == kNoNode, left.empty());
            if (turn == kNoNode) continue;
            ASSERT_NEAR(estimate / all[turn], 1, 1e-5);
            ASSERT_LE(estimate, left.begin()->first * 1.008F);
            ASSERT_EQ(left.erase({all[turn], turn}), 1u);
        }
        EXPECT_EQ(frontier.take(limit).turn, kNoNode);
    }
    for (const float odd : {NAN, -1.0F, HUGE_VALF}) {
        frontier.clear();
        estimates[0] = odd;
        frontier.add(estimates.data(), 7, 1);
        EXPECT_EQ(frontier.take(HUGE_VALF).turn, 7u);
        EXPECT_EQ(frontier.take(HUGE_VALF).turn, kNoNode);
    }
}

// More searches than a mark has values.
TEST(VisitedSet, forgets_the_nodes_of_earlier_searches) {
    std::mt19937_64 random(2);
    VisitedSet visited;
    std::array<uint8_t, 4 * 32> links{};
    std::array<uint32_t, 32> fresh{};
    for (int search = 0; search < 700; ++search) {
        visited.reset(3000);
        std::set<uint32_t> met;
        for (int step = 0; step < 3; ++step) {
            std::vector<uint32_t> targets(random() % 33), wanted;
            for (uint32_t& node : targets) {
                node = static_cast<uint32_t>(random() % 3000);
                if (met.insert(node).second) wanted.push_back(node);
            }
            write_links(links.data(), 32, targets);
            const int count = step == 1 ? static_cast<int>(visited.visit_all(targets, fresh.data()))
                                        : visited.visit_links(links.data(), 32, fresh.data());
            ASSERT_EQ(std::vector(fresh.data(), fresh.data() + count), wanted);
        }
    }
    write_links(links.data(), 32, std::array{5u, 3000u});
    EXPECT_EQ(visited.visit_links(links.data(), 32, fresh.data()), -1);
}

}  // namespace
}  // namespace grape::index::graph
