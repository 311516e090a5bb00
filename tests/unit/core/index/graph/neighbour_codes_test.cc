// Estimated distances of neighbours, compared with the distances between their codes.
#include "core/index/graph/neighbour_codes.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "core/index/graph/graph_blocks.h"
#include "storage/memory_block.h"

namespace grape::index::graph {
namespace {

// Codes in aligned memory. The bytes after the dimensions are 0.
class Codes {
  public:
    Codes(uint32_t dims, size_t count) : dims_(dims), apart_((dims + 63) / 64 * 64) {
        EXPECT_TRUE(memory_.allocate(apart_ * count).ok());
    }
    uint8_t* at(size_t i) { return memory_.data() + apart_ * i; }
    size_t apart() const { return apart_; }
    // Normally distributed around another code.
    void draw(size_t i, const uint8_t* around, double width, std::mt19937_64& random) {
        std::normal_distribution<double> normal(0, width);
        for (uint32_t d = 0; d < dims_; ++d) {
            const double value = (around == nullptr ? 64 : around[d]) + normal(random);
            at(i)[d] = static_cast<uint8_t>(std::clamp(std::lround(value), 0l, 127l));
        }
    }
    double squares(const uint8_t* a, const uint8_t* b) const {
        double sum = 0;
        for (uint32_t d = 0; d < dims_; ++d) sum += (a[d] - b[d]) * (a[d] - b[d]);
        return sum;
    }

  private:
    uint32_t dims_;
    size_t apart_;
    storage::MemoryBlock memory_;
};

struct Estimates {
    uint32_t values[vector::codes::kNeighbourCount];
};

Estimates estimate(Codes& codes, uint32_t dims, uint32_t bits, const uint8_t* query,
                   const uint8_t* node, size_t count) {
    storage::MemoryBlock near;
    const GraphShape shape{0, vector::Datatype::f32, vector::Distance::euclid, dims};
    NeighbourEncoder encoder(shape, CodeScale(shape, {}), {bits, 0});
    EXPECT_TRUE(near.allocate(encoder.bytes()).ok());
    std::vector<NodeCodes> neighbours;
    for (size_t i = 0; i < count; ++i) neighbours.push_back({codes.at(i), codes.at(i)});
    encoder.encode({node, node}, neighbours, near.data());
    NeighbourEstimator estimator;
    estimator.prepare(shape, {bits, 0}, nullptr, query);
    Estimates out;
    const auto distance = static_cast<uint32_t>(codes.squares(query, node));
    const uint32_t below =
        estimator.estimate(near.data(), near.data(), distance, distance, out.values);
    for (size_t i = 0; i < count; ++i) EXPECT_EQ((below >> i & 1) != 0, out.values[i] < distance);
    return out;
}

// The error of an estimate is roughly normally distributed. Its deviation is a part of 2 |q - c| |x
// - c| / sqrt(dimensions).
TEST(NeighbourCodes, estimates_are_near_the_distances) {
    std::mt19937_64 random(3);
    for (const uint32_t bits : {1u, 2u}) {
        for (const uint32_t dims : {64u, 100u, 384u, 1500u}) {
            SCOPED_TRACE(testing::Message() << bits << " bits, " << dims << " dimensions");
            Codes codes(dims, vector::codes::kNeighbourCount + 2);
            uint8_t* const node = codes.at(vector::codes::kNeighbourCount);
            uint8_t* const query = codes.at(vector::codes::kNeighbourCount + 1);
            double errors = 0, sum = 0;
            for (int round = 0; round < 20; ++round) {
                codes.draw(vector::codes::kNeighbourCount, nullptr, 15, random);
                codes.draw(vector::codes::kNeighbourCount + 1, node, 8, random);
                for (size_t i = 0; i < vector::codes::kNeighbourCount; ++i)
                    codes.draw(i, node, 10, random);
                const Estimates found =
                    estimate(codes, dims, bits, query, node, vector::codes::kNeighbourCount);
                for (size_t i = 0; i < vector::codes::kNeighbourCount; ++i) {
                    const double lengths =
                        std::sqrt(codes.squares(query, node) * codes.squares(codes.at(i), node));
                    const double error = (found.values[i] - codes.squares(query, codes.at(i))) /
                                         (2 * lengths / std::sqrt(dims));
                    errors += error * error;
                    sum += error;
                }
            }
            const double count = 20.0 * vector::codes::kNeighbourCount;
            EXPECT_LT(std::sqrt(errors / count), bits == 1 ? 0.9 : 0.45);
            EXPECT_LT(std::fabs(sum / count), 0.1);
        }
    }
}

// With one pass, the rounding of the query alone gives errors of more than 1 in this unit.
TEST(NeighbourCodes, estimates_are_good_among_near_copies) {
    constexpr uint32_t kDims = 100, kCount = vector::codes::kNeighbourCount;
    std::mt19937_64 random(5);
    Codes codes(kDims, kCount + 2);
    uint8_t *const node = codes.at(kCount), *const query = codes.at(kCount + 1);
    double errors = 0;
    for (int round = 0; round < 20; ++round) {
        codes.draw(kCount, nullptr, 20, random);
        codes.draw(kCount + 1, node, 1, random);
        for (size_t i = 0; i < kCount; ++i) codes.draw(i, node, 2, random);
        const Estimates found = estimate(codes, kDims, 2, query, node, kCount);
        for (size_t i = 0; i < kCount; ++i) {
            const double error = found.values[i] - codes.squares(query, codes.at(i));
            errors += error * error * kDims /
                      (4 * codes.squares(query, node) * codes.squares(codes.at(i), node));
        }
    }
    EXPECT_LT(std::sqrt(errors / (20 * kCount)), 0.55);
}

TEST(NeighbourCodes, equal_and_missing_neighbours_are_possible) {
    std::mt19937_64 random(4);
    Codes codes(70, 3);
    codes.draw(0, nullptr, 15, random);
    codes.draw(1, nullptr, 15, random);
    for (const uint32_t bits : {1u, 2u}) {
        const Estimates found = estimate(codes, 70, bits, codes.at(1), codes.at(0), 1);
        EXPECT_EQ(found.values[0], codes.squares(codes.at(0), codes.at(1)));
    }
}

// Each difference has the largest possible value.
TEST(NeighbourCodes, extreme_codes_keep_their_distance) {
    constexpr uint32_t kDims = 8192;
    Codes codes(kDims, 2);
    for (uint32_t d = 0; d < kDims; ++d) {
        codes.at(0)[d] = d % 2 == 0 ? 127 : 0;
        codes.at(1)[d] = d % 2 == 0 ? 0 : 127;
    }
    const Estimates found = estimate(codes, kDims, 1, codes.at(0), codes.at(1), 1);
    EXPECT_LT(found.values[0], codes.squares(codes.at(0), codes.at(1)) * 0.05);
}

}  // namespace
}  // namespace grape::index::graph
