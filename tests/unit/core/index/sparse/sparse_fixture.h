// Helpers for tests of sparse indexes: random vectors, filters, and searches without an index.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "core/base/radix.h"
#include "core/index/flat_search.h"
#include "core/index/sparse/sparse_memory_index.h"
#include "tests/unit/core/index/index_fixture.h"

namespace grape::index::sparse {

struct TestVector {
    std::vector<uint32_t> indices;
    std::vector<float> values;
    vector::SparseView view() const { return {indices, values}; }
};

inline TestVector to_vector(const std::map<uint32_t, float>& elements) {
    TestVector out;
    for (const auto& [index, value] : elements) {
        out.indices.push_back(index);
        out.values.push_back(value);
    }
    return out;
}

// Vectors in memory. The row of position p is (p * 7919 + 5) % 2^20, so rows are unique and in
// another order.
class TestSource final : public SparseSource {
  public:
    std::vector<TestVector> vectors;

    static uint32_t row_of(uint32_t position) { return (position * 7919 + 5) % (1u << 20); }
    base::Result<HeldVector> vector(uint32_t position) const override {
        if (position >= vectors.size()) return base::Status::make_internal("no such position");
        return HeldVector{vectors[position].view(), {}};
    }
    base::Status rows(uint32_t first, std::span<uint32_t> rows) const override {
        if (first + rows.size() > vectors.size()) {
            return base::Status::make_internal("no such position");
        }
        for (uint32_t i = 0; i < rows.size(); ++i) rows[i] = row_of(first + i);
        return {};
    }
};

// Accepts rows that are divisible by `divisor`. may_match() accepts twice as many.
class DivisibleRows final : public RowTest {
  public:
    explicit DivisibleRows(uint32_t divisor) : divisor_(divisor) {}
    bool may_match(uint32_t row) const override { return row % divisor_ <= 1; }
    base::Result<bool> matches(uint32_t row) override { return row % divisor_ == 0; }
    uint64_t count_max() const override { return UINT32_MAX / divisor_ + 1; }

  private:
    const uint32_t divisor_;
};

// Describes how random vectors look.
struct Style {
    uint32_t vocabulary = 50;
    uint32_t length_max = 12;
    bool negative = false;
    bool integers = false;  // makes ties frequent
};

inline float random_value(std::mt19937_64& random, const Style& style) {
    float value = style.integers ? static_cast<float>(random() % 4)
                                 : std::uniform_real_distribution<float>(0, 3)(random);
    return style.negative && random() % 2 == 0 ? -value : value;
}

// Small indices are more frequent. The last one of the vocabulary becomes UINT32_MAX.
inline TestVector random_vector(std::mt19937_64& random, const Style& style) {
    std::map<uint32_t, float> elements;
    const uint64_t length = random() % (style.length_max + 1);
    for (uint64_t i = 0; i < length; ++i) {
        const double part = std::uniform_real_distribution<double>(0, 1)(random);
        auto index = static_cast<uint32_t>(part * part * part * style.vocabulary);
        if (index + 1 == style.vocabulary) index = UINT32_MAX;
        elements[index] = random_value(random, style);
    }
    return to_vector(elements);
}

inline TestSource random_source(std::mt19937_64& random, const Style& style, uint32_t count) {
    TestSource source;
    for (uint32_t i = 0; i < count; ++i) source.vectors.push_back(random_vector(random, style));
    return source;
}

inline ChunkedBitset random_positions(std::mt19937_64& random, uint32_t count, uint32_t one_in) {
    ChunkedBitset out;
    const uint64_t writer = base::next_writer();
    for (uint32_t i = 0; i < count && one_in != 0; ++i) {
        if (random() % one_in == 0) out.set(i, writer);
    }
    return out;
}

// The result of a search that sorts the scores of all vectors.
inline std::vector<Candidate> plain_search(const SparseScope& scope, const TestSource& source,
                                           const TestVector& query, size_t k, RowTest* test) {
    std::vector<Candidate> all;
    for (uint32_t position = 0; position < scope.length; ++position) {
        const uint32_t row = TestSource::row_of(position);
        const auto score = vector::sparse_dot(query.view(), source.vectors[position].view());
        if (scope.deleted.test(position) || !score.has_value()) continue;
        if (test != nullptr && !*test->matches(row)) continue;
        all.push_back({key_of_score(*score, vector::Distance::dot), row});
    }
    std::sort(all.begin(), all.end(), [](const Candidate& a, const Candidate& b) {
        return a.key != b.key ? a.key < b.key : a.row < b.row;
    });
    all.resize(std::min(all.size(), k));
    return all;
}

inline void expect_same(const std::vector<Candidate>& found,
                        const std::vector<Candidate>& expected) {
    ASSERT_EQ(found.size(), expected.size());
    for (size_t i = 0; i < found.size(); ++i) {
        ASSERT_EQ(found[i].row, expected[i].row) << "result " << i;
        ASSERT_EQ(std::bit_cast<uint32_t>(found[i].key), std::bit_cast<uint32_t>(expected[i].key));
    }
}

struct TestSection {
    std::shared_ptr<storage::Blob> blob;
    SparseLocation location;

    std::string content() const {
        const auto view = blob->read(0, static_cast<size_t>(blob->content_bytes()));
        EXPECT_TRUE(view.ok());
        return std::string(base::as_text(view->bytes()));
    }
};

// Creates blob files in memory.
class SparseFiles : public TestBlobs {
  public:
    // Writes `before` bytes of other data in front of the section.
    TestSection write(const TestSource& source, uint32_t vector = 0, size_t before = 0) {
        auto writer = create();
        EXPECT_TRUE(writer->append(base::as_bytes(std::string(before, 'x'))).ok());
        const auto location = write_sparse_section(*writer, vector, source, 0,
                                                   static_cast<uint32_t>(source.vectors.size()));
        EXPECT_TRUE(location.ok()) << location.status().to_string();
        return {finish(*writer), *location};
    }
};

}  // namespace grape::index::sparse
