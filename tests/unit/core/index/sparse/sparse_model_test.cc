// Compares searches and counts with a plain scan, on random vectors.
#include <optional>

#include "tests/unit/core/index/sparse/sparse_fixture.h"

namespace grape::index::sparse {
namespace {

std::vector<uint64_t> plain_counts(const SparseScope& scope, const TestSource& source,
                                   const TestVector& query) {
    std::vector<uint64_t> counts(query.indices.size());
    for (uint32_t position = 0; position < scope.length; ++position) {
        if (scope.deleted.test(position)) continue;
        const std::vector<uint32_t>& indices = source.vectors[position].indices;
        for (size_t i = 0; i < counts.size(); ++i) {
            counts[i] += std::binary_search(indices.begin(), indices.end(), query.indices[i]);
        }
    }
    return counts;
}

void compare(std::mt19937_64& random, const SparseIndex& index, const SparseScope& scope,
             const TestSource& source, const Style& style) {
    const TestVector query = random_vector(random, style);
    const size_t k = random() % 3 == 0 ? 100000 : 1 + random() % 20;
    const uint32_t divisor = 1 + static_cast<uint32_t>(random() % 40);
    std::optional<DivisibleRows> test;
    if (random() % 2 == 0) test.emplace(divisor);
    RowTest* const filter = test.has_value() ? &*test : nullptr;
    const RowNumbers order;
    TopK top(k, order);
    SparseSearch search({query.view(), &top, filter});
    ASSERT_TRUE(search.search(index, scope).ok());
    expect_same(top.take(), plain_search(scope, source, query, k, filter));

    std::vector<uint64_t> counts(query.indices.size());
    ASSERT_TRUE(index.count_vectors(scope, query.indices, counts).ok());
    EXPECT_EQ(counts, plain_counts(scope, source, query));
}

void run(uint64_t seed, const Style& style, uint32_t count, int queries) {
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    const TestSource source = random_source(random, style, count);
    SparseFiles files;
    const TestSection section = files.write(source, 3, random() % 200);
    const auto index = SparseIndex::open(section.blob, section.location, 3);
    ASSERT_TRUE(index.ok()) << index.status().to_string();
    EXPECT_EQ((*index)->end(), count);
    EXPECT_TRUE((*index)->verify(source).ok());
    for (const uint32_t deleted_one_in : {0u, 3u}) {
        const ChunkedBitset deleted = random_positions(random, count, deleted_one_in);
        for (int i = 0; i < queries && !testing::Test::HasFatalFailure(); ++i) {
            const bool shorter = random() % 4 == 0;
            const uint32_t length = shorter ? count - static_cast<uint32_t>(random() % 100) : count;
            compare(random, **index, {source, length, deleted}, source, style);
        }
    }
}

TEST(SparseModel, small_segments) {
    for (uint64_t seed = 1; seed <= 60; ++seed) {
        std::mt19937_64 random(seed);
        const Style style{static_cast<uint32_t>(2 + random() % 200),
                          static_cast<uint32_t>(random() % 30), random() % 2 == 0,
                          random() % 2 == 0};
        run(seed, style, static_cast<uint32_t>(100 + random() % 400), 10);
    }
}

// Several partitions, and lists that are long enough to be skipped.
TEST(SparseModel, large_segments) {
    run(1, {.vocabulary = 2000, .length_max = 60}, 18000, 6);
    run(2, {.vocabulary = 300, .length_max = 40, .negative = true}, 10000, 6);
    run(3, {.vocabulary = 300, .length_max = 40, .integers = true}, 10000, 6);
}

TEST(SparseModel, extreme_values) {
    constexpr float kMax = std::numeric_limits<float>::max();
    constexpr float kTiny = std::numeric_limits<float>::denorm_min();
    const float values[] = {0.0F, -0.0F, 1, -1, kMax, -kMax, kTiny, -kTiny, 3 * kTiny, 1e-30F};
    for (uint64_t seed = 1; seed <= 200; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937_64 random(seed);
        TestSource source = random_source(random, {.vocabulary = 8}, 100);
        // Each seed uses only some of the values, so that there are also scores without overflow.
        const size_t first = random() % std::size(values);
        const auto replace = [&](TestVector& vector) {
            for (float& value : vector.values) {
                value = values[(first + random() % 3) % std::size(values)];
            }
        };
        for (TestVector& vector : source.vectors) replace(vector);
        TestVector query = random_vector(random, {.vocabulary = 8});
        replace(query);
        SparseFiles files;
        const TestSection section = files.write(source);
        const auto index = SparseIndex::open(section.blob, section.location, 0);
        ASSERT_TRUE(index.ok());
        const ChunkedBitset deleted;
        const SparseScope scope{source, 100, deleted};
        const RowNumbers order;
        TopK top(5, order);
        SparseSearch search({query.view(), &top, nullptr});
        ASSERT_TRUE(search.search(**index, scope).ok());
        expect_same(top.take(), plain_search(scope, source, query, 5, nullptr));
    }
}

}  // namespace
}  // namespace grape::index::sparse
