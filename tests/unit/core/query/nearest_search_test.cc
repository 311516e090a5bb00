// Nearest-neighbour queries: limits, offsets, thresholds and batches. Pages are compared with the
// complete list of hits.
#include "core/query/nearest_search.h"

#include <cmath>

#include "tests/unit/core/index/index_fixture.h"
#include "tests/unit/core/query/plain_shard.h"

namespace grape::query {
namespace {

using index::FlatShape;
using index::SegmentView;
using vector::Distance;

Nearest nearest_to(const std::vector<float>& values) {
    Nearest out;
    const base::Bytes bytes = index::bytes_of(values);
    out.vector.assign(bytes.begin(), bytes.end());
    return out;
}

std::vector<uint32_t> rows_of(const std::vector<Hit>& hits) {
    std::vector<uint32_t> out;
    for (const Hit& hit : hits) out.push_back(hit.row);
    return out;
}
using Rows = std::vector<uint32_t>;

constexpr uint32_t kRowsMax = 200;

// Vectors of one dimension in two segments. Row i has the value i and the id i, for i from 0 to 4.
class Line {
  public:
    Line() {
        segments.push_back({index::make_segment(1, {{{0, 1}, {0}}, {{3, 1}, {3}}}, 1), 2, {}});
        segments.push_back(
            {index::make_segment(2, {{{1, 1}, {1}}, {{4, 1}, {4}}, {{2, 1}, {2}}}, 1), 3, {}});
        for (uint32_t row = 0; row < kRowsMax; ++row)
            shard.put(row, payload::PointId::number(row), "{}");
    }
    std::vector<std::vector<Hit>> run(std::span<const Nearest> queries,
                                      Distance distance = Distance::euclid) const {
        const FlatShape shape{vector::Datatype::f32, distance, 1};
        auto hits = run_nearest({shard, 0, vectors, shape}, queries);
        EXPECT_TRUE(hits.ok());
        return hits.ok() ? std::move(hits).value() : std::vector<std::vector<Hit>>();
    }
    std::vector<Hit> run(const Nearest& query, Distance distance = Distance::euclid) const {
        return run(std::span(&query, 1), distance).at(0);
    }

    index::dense::IndexedVectors vectors;
    std::vector<SegmentView>& segments = vectors.all;
    PlainShard shard;
};

TEST(NearestSearch, gives_the_nearest_first_with_scores) {
    const Line line;
    const auto hits = line.run(nearest_to({0.75F}));
    EXPECT_EQ(rows_of(hits), (Rows{1, 0, 2, 3, 4}));
    EXPECT_EQ(hits[0].score, 0.25F);
    EXPECT_EQ(hits[1].score, 0.75F);
}

TEST(NearestSearch, a_higher_dot_product_comes_first) {
    const Line line;
    const auto hits = line.run(nearest_to({2}), Distance::dot);
    EXPECT_EQ(rows_of(hits), (Rows{4, 3, 2, 1, 0}));
    EXPECT_EQ(hits[0].score, 8.0F);
}

TEST(NearestSearch, returns_the_first_hits) {
    const Line line;
    Nearest query = nearest_to({0});
    query.limit = 2;
    EXPECT_EQ(rows_of(line.run(query)), (Rows{0, 1}));
}

TEST(NearestSearch, a_limit_of_0_gives_nothing) {
    const Line line;
    Nearest query = nearest_to({0});
    query.limit = 0;
    EXPECT_TRUE(line.run(query).empty());
}

TEST(NearestSearch, a_huge_limit_costs_no_memory) {
    const Line line;
    Nearest query = nearest_to({0});
    query.limit = uint64_t{1} << 62;
    EXPECT_EQ(line.run(query).size(), 5u);
}

TEST(NearestSearch, a_threshold_is_strict) {
    const Line line;
    Nearest query = nearest_to({0});
    query.score_threshold = 2.0F;  // distance below 2
    EXPECT_EQ(rows_of(line.run(query)), (Rows{0, 1}));
    query.score_threshold = 0.0F;
    EXPECT_TRUE(line.run(query).empty());
    query = nearest_to({1});
    query.score_threshold = 2.0F;  // dot product above 2
    EXPECT_EQ(rows_of(line.run(query, Distance::dot)), (Rows{4, 3}));
}

TEST(NearestSearch, does_not_count_hidden_vectors) {
    Line line;
    line.segments[1].deleted.set(2, base::next_writer());  // row 2
    Nearest query = nearest_to({2});
    query.limit = 2;
    EXPECT_EQ(rows_of(line.run(query)), (Rows{1, 3}));
}

TEST(NearestSearch, without_runs_there_are_no_hits) {
    const Nearest query = nearest_to({1});
    const FlatShape shape{vector::Datatype::f32, Distance::dot, 1};
    const PlainShard shard;
    const auto hits = run_nearest({shard, 0, {}, shape}, std::span(&query, 1));
    ASSERT_TRUE(hits.ok());
    ASSERT_EQ(hits->size(), 1u);
    EXPECT_TRUE(hits->at(0).empty());
}

TEST(NearestSearch, answers_a_batch_as_it_answers_each) {
    for (uint64_t seed = 1; seed <= 30; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937_64 random(seed);
        Line line;
        uint32_t row = 5;
        for (uint32_t run = 3; run < 6; ++run) {
            std::vector<index::TestEntry> entries(random() % 50);
            for (auto& each : entries) each = {{row++, 1}, index::small_vector(random, 1)};
            const auto length = static_cast<uint32_t>(entries.size());
            line.segments.push_back({index::make_segment(run, entries, 1), length, {}});
        }
        std::vector<Nearest> queries;
        for (size_t i = 0; i < 8; ++i) {
            Nearest& query = queries.emplace_back(nearest_to(index::small_vector(random, 1)));
            query.limit = random() % 12;
            if (random() % 2 == 0) query.score_threshold = static_cast<float>(random() % 4);
        }
        const auto together = line.run(queries);
        ASSERT_EQ(together.size(), queries.size());
        for (size_t i = 0; i < queries.size(); ++i) {
            const auto alone = line.run(queries[i]);
            ASSERT_EQ(rows_of(together[i]), rows_of(alone));
            Nearest all = queries[i];
            all.limit = 1000;
            Rows expected = rows_of(line.run(all));
            expected.resize(std::min<uint64_t>(expected.size(), queries[i].limit));
            ASSERT_EQ(rows_of(alone), expected);
        }
    }
}

}  // namespace
}  // namespace grape::query
