// Indexes over segments that grow in memory while other threads search them.
#include "core/index/sparse/sparse_memory_index.h"

#include <atomic>
#include <thread>

#include "tests/unit/core/index/sparse/sparse_fixture.h"

namespace grape::index::sparse {
namespace {

constexpr uint32_t kRange = SparseMemoryIndex::kRangePositions;

void search_once(SparseMemoryIndex& index, const TestSource& source, uint32_t length,
                 std::mt19937_64& random, const Style& style) {
    const ChunkedBitset deleted = random_positions(random, length, random() % 2 * 5);
    const SparseScope scope{source, length, deleted};
    const TestVector query = random_vector(random, style);
    const RowNumbers order;
    TopK top(10, order);
    SparseSearch search({query.view(), &top, nullptr});
    ASSERT_TRUE(index.search(search, scope).ok());
    expect_same(top.take(), plain_search(scope, source, query, 10, nullptr));
}

TEST(SparseMemoryIndex, readers_see_their_own_length) {
    const uint64_t seed = 1;
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    const Style style{.vocabulary = 300, .length_max = 20};
    const uint32_t count = 5 * kRange + 100;
    const TestSource source = random_source(random, style, count);
    SparseMemoryIndex index;
    std::atomic<uint32_t> published = 0;
    std::vector<std::thread> readers;
    for (uint64_t reader = 0; reader < 3; ++reader) {
        readers.emplace_back([&, reader] {
            std::mt19937_64 own(seed + reader);
            for (int i = 0; i < 60 && !testing::Test::HasFatalFailure(); ++i) {
                // Some readers still use an older snapshot.
                const uint32_t length = published.load() / static_cast<uint32_t>(1 + own() % 2);
                search_once(index, source, length, own, style);
            }
        });
    }
    while (published.load() < count) {
        published.store(std::min(count, published.load() + 97));
        std::this_thread::yield();
    }
    for (std::thread& reader : readers) reader.join();
    for (uint32_t i = 0; i < 6; ++i) search_once(index, source, count, random, style);
    EXPECT_GT(index.heap_bytes(), 5 * kRange * kPostingBytes);
}

TEST(SparseMemoryIndex, counts_all_vectors) {
    TestSource source;
    for (uint32_t i = 0; i < 2 * kRange + 50; ++i) {
        source.vectors.push_back(to_vector({{i % 2, 1.0F}, {UINT32_MAX, 2.0F}}));
    }
    SparseMemoryIndex index;
    ChunkedBitset deleted;
    const std::vector<uint32_t> indices = {0, 1, 7, UINT32_MAX};
    for (int round = 0; round < 4; ++round) {
        std::vector<uint64_t> counts(4);
        const uint32_t length = 2 * kRange + 50;
        ASSERT_TRUE(index.count_vectors({source, length, deleted}, indices, counts).ok());
        const uint64_t gone = deleted.count();
        EXPECT_EQ(counts, (std::vector<uint64_t>{length / 2 - gone, length / 2, 0, length - gone}));
        deleted.set(static_cast<uint32_t>(round) * 2000, base::next_writer());
    }
}

}  // namespace
}  // namespace grape::index::sparse
