// Searches for vectors that are not in the graph. Their recall is measured against exact search.
#include "core/index/cells/unindexed_search.h"

#include <atomic>
#include <thread>

#include "core/base/cat.h"
#include "core/base/radix.h"
#include "tests/unit/core/index/graph/graph_fixture.h"

namespace grape::index::cells {
namespace {

using graph::clumped;
using graph::graph_shape;
using graph::GraphShape;
using graph::make_vectors;
using graph::TestVectors;
using vector::Datatype;
using vector::Distance;

class OneInSeven final : public RowTest {
  public:
    // One third of the rows that may match do not match.
    bool may_match(uint32_t row) const override { return row % 7 == 1; }
    base::Result<bool> matches(uint32_t row) override { return row % 21 != 1; }
    uint64_t count_max() const override { return UINT64_MAX; }
};

// The graph contains the first 500 vectors. Each of the two segments holds half of all vectors. One
// fifth of the vectors is deleted.
class NewVectors {
  public:
    explicit NewVectors(TestVectors vectors, base::MemoryBudget* memory = nullptr)
        : vectors_(std::move(vectors)) {
        const GraphShape& shape = vectors_.shape;
        unindexed_ = std::make_unique<UnindexedVectors>(
            FlatShape{shape.datatype, shape.distance, shape.dim}, memory);
        const auto count = static_cast<uint32_t>(vectors_.count());
        add_segment(0, count / 2);
        add_segment(count / 2, count);
    }

    std::vector<SegmentView> segments;
    UnindexedVectors& unindexed() { return *unindexed_; }
    const TestVectors& vectors() const { return vectors_; }

    std::vector<Candidate> search(const std::vector<float>& query, bool by_codes,
                                  RowTest* test = nullptr) {
        const GraphShape& shape = vectors_.shape;
        const FlatShape flat{shape.datatype, shape.distance, shape.dim};
        std::vector<uint8_t> encoded(shape.dim * vector::query_element_bytes(shape.datatype));
        vector::encode_query(query, shape.datatype, shape.distance, encoded.data());
        TopK top(10, order_);
        const FlatQuery asked{encoded.data(), &top, test};
        const base::Status searched =
            by_codes ? unindexed_->search(segments, asked)
                     : flat_search(segments, flat, std::span(&asked, 1), FlatScope::unindexed);
        EXPECT_TRUE(searched.ok()) << searched.to_string();
        return top.take();
    }
    // Returns the recall of searches by codes.
    double recall(RowTest* test = nullptr) {
        size_t found = 0, all = 0;
        for (const std::vector<float>& query : vectors_.queries) {
            const auto wanted = search(query, false, test), answers = search(query, true, test);
            EXPECT_EQ(answers.size(), wanted.size());
            all += wanted.size();
            for (const Candidate& each : answers) found += each.key <= wanted.back().key ? 1 : 0;
        }
        return static_cast<double>(found) / static_cast<double>(all);
    }

  private:
    static constexpr uint32_t kIndexed = 500;

    void add_segment(uint32_t begin, uint32_t end) {
        const auto bytes = static_cast<uint32_t>(vectors_.shape.row_bytes());
        auto memory = std::make_shared<VectorMemorySegment>(begin, bytes);
        SegmentView segment{memory, end - begin, {}};
        const uint64_t edit = base::next_writer();
        for (uint32_t i = begin; i < end; ++i) {
            std::memcpy(memory->put(i - begin, TestVectors::row(i), 1, bytes), vectors_.at(i),
                        bytes);
            if (i < kIndexed) segment.indexed.set(i - begin, edit);
            if (i % 5 == 0) segment.mark_deleted(i - begin, edit);
        }
        segments.push_back(std::move(segment));
    }

    const TestVectors vectors_;
    std::unique_ptr<UnindexedVectors> unindexed_;
    const RowNumbers order_;
};

TEST(UnindexedVectors, are_found_by_every_distance_and_type) {
    for (const Distance distance :
         {Distance::cosine, Distance::dot, Distance::euclid, Distance::manhattan}) {
        for (const Datatype datatype : {Datatype::f32, Datatype::f16, Datatype::u8}) {
            SCOPED_TRACE(base::cat(int(distance), " ", int(datatype)));
            NewVectors world(make_vectors(graph_shape(70, distance, datatype), 6000, 1));
            OneInSeven filter;
            EXPECT_GE(world.recall(), 0.995);
            EXPECT_GE(world.recall(&filter), 0.995);
        }
    }
}

// Some blocks of codes share the centre of the one before, and others cannot.
TEST(UnindexedVectors, are_found_when_topics_arrive_one_after_the_other) {
    for (const Distance distance : {Distance::cosine, Distance::euclid}) {
        TestVectors vectors = make_vectors(graph_shape(384, distance), 9000, 8, 4);
        const std::vector<std::vector<float>> topics = std::exchange(vectors.queries, {});
        std::mt19937_64 random(9);
        for (uint32_t i = 0; i < vectors.count(); ++i) {
            const std::vector<float>& topic = topics[i / 2250];
            vector::encode(clumped(random, topic, 0.3F), Datatype::f32, distance,
                           &vectors.stored[i * vectors.shape.row_bytes()]);
            if (i % 200 == 0) vectors.queries.push_back(clumped(random, topic, 0.3F));
        }
        NewVectors world(std::move(vectors));
        ASSERT_TRUE(world.unindexed().encode(world.segments).ok());
        EXPECT_GE(world.recall(), 0.99) << int(distance);
    }
}

// The duplicates differ from the vector by less than the resolution of codes.
TEST(UnindexedVectors, come_first_for_their_own_values_among_near_duplicates) {
    for (const Distance distance :
         {Distance::cosine, Distance::dot, Distance::euclid, Distance::manhattan}) {
        SCOPED_TRACE(int(distance));
        TestVectors vectors = make_vectors(graph_shape(48, distance), 6000, 2);
        std::mt19937_64 random(3);
        std::vector<float> own = vectors.queries.front();
        const auto store = [&](uint32_t i, const std::vector<float>& values) {
            vector::encode(values, Datatype::f32, distance,
                           vectors.stored.data() + i * vectors.shape.row_bytes());
        };
        for (uint32_t i = 3000; i < 6000; ++i) store(i, clumped(random, own, 0.01F));
        // By dot product, a vector is its own nearest neighbour only if it is longer than the
        // others.
        if (distance == Distance::dot) {
            for (float& value : own) value *= 3;
        }
        store(5001, own);
        NewVectors world(std::move(vectors));
        for (int round = 0; round < 8; ++round) {
            EXPECT_EQ(world.search(own, true).front().row, TestVectors::row(5001));
        }
    }
}

TEST(UnindexedVectors, are_found_among_zero_vectors) {
    for (const size_t step : {2u, 1000u}) {  // with 1000, zero vectors are among the results
        TestVectors vectors = make_vectors(graph_shape(70, Distance::cosine), 6000, 4);
        const size_t bytes = vectors.shape.row_bytes();
        for (size_t i = 500; i < 6000; ++i) {
            if (i % step != 1) std::memset(vectors.stored.data() + i * bytes, 0, bytes);
        }
        NewVectors world(std::move(vectors));
        EXPECT_GE(world.recall(), 0.995) << step;
    }
}

TEST(UnindexedVectors, of_later_commits_are_not_found) {
    NewVectors world(make_vectors(graph_shape(64), 3000, 3));
    ASSERT_TRUE(world.unindexed().encode(world.segments).ok());
    for (uint32_t length = 1500; length > 0; length /= 2) {
        world.segments.back().length = length;
        EXPECT_GE(world.recall(), 0.995) << length;
    }
}

TEST(UnindexedVectors, get_their_codes_from_many_searches_if_no_write_follows) {
    NewVectors world(make_vectors(graph_shape(64), 1000, 3));  // the graph has the first segment
    const std::vector<float>& query = world.vectors().queries.front();
    world.search(query, true);
    EXPECT_EQ(world.unindexed().heap_bytes(), 0u);
    for (int i = 0; i < 40; ++i) world.search(query, true);
    EXPECT_GT(world.unindexed().heap_bytes(), 500u * 24);
    EXPECT_GE(world.recall(), 0.995);
}

TEST(UnindexedVectors, lose_their_codes_with_their_run) {
    NewVectors world(make_vectors(graph_shape(64), 3000, 5));
    ASSERT_TRUE(world.unindexed().encode(world.segments).ok());
    const size_t before = world.unindexed().heap_bytes();
    EXPECT_GT(before, 2000u * 24);
    world.segments.erase(world.segments.begin());
    world.search(world.vectors().queries.front(), true);
    EXPECT_LT(world.unindexed().heap_bytes(), before);
}

TEST(UnindexedVectors, are_found_without_memory_for_codes) {
    for (const uint64_t bytes : {uint64_t{0}, uint64_t{100'000}}) {
        base::MemoryBudget memory(bytes);
        {
            NewVectors world(make_vectors(graph_shape(64), 30000, 7), &memory);
            EXPECT_GE(world.recall(), 0.995);
            EXPECT_LE(memory.used(), bytes);
        }
        EXPECT_EQ(memory.used(), 0u);
    }
}

TEST(UnindexedVectors, are_encoded_and_searched_by_many_threads) {
    NewVectors world(make_vectors(graph_shape(48), 60000, 6));
    std::atomic<size_t> wrong{0};
    std::vector<std::thread> threads;
    for (int i = 0; i < 4; ++i) {
        threads.emplace_back([&] {
            for (const std::vector<float>& query : world.vectors().queries) {
                wrong += world.search(query, true).size() == 10 ? 0 : 1;
            }
        });
    }
    for (std::thread& thread : threads) thread.join();
    EXPECT_EQ(wrong, 0u);
    EXPECT_GE(world.recall(), 0.995);
}

}  // namespace
}  // namespace grape::index::cells
