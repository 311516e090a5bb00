// Fusion of rankings, and the scores of queries with several examples, with numbers from their
// definitions.
#include <gtest/gtest.h>

#include <limits>

#include "core/query/example_scores.h"
#include "core/query/fusion.h"

namespace grape::query {
namespace {

class ByRow final : public index::RowOrder {
  public:
    bool before(uint32_t a, uint32_t b) const override { return a < b; }
};

std::vector<std::pair<uint32_t, float>> pairs(const std::vector<Hit>& hits) {
    std::vector<std::pair<uint32_t, float>> out;
    for (const Hit& hit : hits) out.emplace_back(hit.row, hit.score);
    return out;
}
using Pairs = std::vector<std::pair<uint32_t, float>>;

TEST(Fusion, adds_reciprocal_ranks) {
    const std::vector<Ranking> rankings{{{{7, 0.9F}, {3, 0.8F}}}, {{{3, 5}, {1, 4}}}};
    const auto both = static_cast<float>(1.0 / 3 + 1.0 / 2);
    EXPECT_EQ(pairs(fuse_ranks(rankings, 2, {}, ByRow())),
              (Pairs{{3, both}, {7, 1.0F / 2}, {1, 1.0F / 3}}));
    const std::vector<float> weights{3, 0};
    // Position 0 counts 1 / (1/3 + 1), position 1 counts 1 / (2/3 + 1); the second ranking nothing.
    EXPECT_EQ(pairs(fuse_ranks(rankings, 2, weights, ByRow())),
              (Pairs{{7, 0.75F}, {3, 0.6F}, {1, 0}}));
}

TEST(Fusion, scales_scores_by_their_deviation) {
    // Mean 2, deviation 1: from -1 to 5.
    const std::vector<Ranking> rankings{{{{0, 3}, {1, 2}, {2, 1}}}, {{{2, 40}}}, {}};
    const auto hits = pairs(fuse_scores(rankings, ByRow()));
    ASSERT_EQ(hits.size(), 3u);
    EXPECT_EQ(hits[0].first, 2u);
    EXPECT_FLOAT_EQ(hits[0].second, 2.0F / 6 + 0.5F);
    EXPECT_FLOAT_EQ(hits[1].second, 4.0F / 6);
    EXPECT_FLOAT_EQ(hits[2].second, 0.5F);
}

TEST(Fusion, near_points_count_more_if_scores_are_distances) {
    const std::vector<Ranking> rankings{{{{0, 1}, {1, 2}, {2, 3}}, true}};
    EXPECT_EQ(fuse_scores(rankings, ByRow()).front().row, 0u);
}

TEST(Fusion, survives_infinite_scores) {
    constexpr float kInfinity = std::numeric_limits<float>::infinity();
    // Scaled scores of this ranking are not numbers.
    Ranking huge, small;
    for (uint32_t row = 0; row < 100; ++row) {
        huge.hits.push_back({row, row % 2 == 0 ? kInfinity : 1.0F});
        small.hits.push_back({100 + row % 3, 1.0F});
    }
    const std::vector<Ranking> rankings{huge, small};
    const std::vector<Hit> hits = fuse_scores(rankings, ByRow());
    ASSERT_EQ(hits.size(), 103u);
    EXPECT_EQ(hits[2].row, 102u);
    EXPECT_EQ(hits[3].row, 0u);
    EXPECT_EQ(hits[3].score, -std::numeric_limits<float>::max());
    // A weight can be so large that the rank does not matter.
    const std::vector<float> weights{3e38F};
    const std::vector<Ranking> one{{{{7, 1}}}};
    EXPECT_EQ(pairs(fuse_ranks(one, 1, weights, ByRow())), (Pairs{{7, 3e38F}}));
}

TEST(ExampleScores, follow_their_definitions) {
    const std::vector<double> similar{3, 1, -1};
    EXPECT_EQ(nearest_score(vector::Distance::dot)(similar), 3);
    EXPECT_EQ(best_score(1)(similar), 0.5F * (3.0F / 4 + 1));
    EXPECT_EQ(best_score(0)(similar), -0.5F * (3.0F / 4 + 1));
    EXPECT_EQ(sum_scores(2, 1)(similar), 3 + 1 + 1);
    EXPECT_EQ(discover_score(1)(similar), 1 + 0.5F * (3.0F / 4 + 1));
    const std::vector<double> wrong{0, 1};
    EXPECT_NEAR(context_score()(wrong), -0.5F, 1e-6);
    const std::vector<double> right{1, 0};
    EXPECT_EQ(context_score()(right), 0);
    // Confidence 2 - 1: 0.5 * 3 + 1^2 * 10 * (1 - -1).
    EXPECT_EQ(feedback_score({2, 1}, 0.5F, 2, 10)(similar), 21.5F);
}

}  // namespace
}  // namespace grape::query
