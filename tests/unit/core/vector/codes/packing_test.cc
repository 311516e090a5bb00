// Rotations and distances between codes packed to bits. The kernels of every CPU target are
// compared with a plain sum.
#include "core/vector/codes/packing.h"

#include <gtest/gtest.h>

#include <bit>
#include <cmath>
#include <cstring>
#include <random>
#include <vector>

#include "core/vector/codes/rotation.h"
#include "tests/unit/core/vector/codes/target_kernels.h"

namespace grape::vector::codes {
namespace {

double product(const std::vector<float>& a, const std::vector<float>& b) {
    double sum = 0;
    for (size_t i = 0; i < a.size(); ++i) sum += double{a[i]} * b[i];
    return sum;
}

TEST(Rotation, keeps_lengths_and_angles_and_spreads_values) {
    std::mt19937_64 random(1);
    std::normal_distribution<float> normal;
    for (const size_t size : {1u, 2u, 3u, 64u, 192u, 255u, 832u, 1000u, 1536u}) {
        const Rotation rotation(size);
        std::vector<float> a(size), b(size);
        for (float& value : a) value = normal(random);
        for (float& value : b) value = normal(random);
        const double before = product(a, b), length = product(a, a);
        rotation.apply(a);
        rotation.apply(b);
        EXPECT_NEAR(product(a, b), before, 1e-3 * static_cast<double>(size)) << size;
        EXPECT_NEAR(product(a, a), length, 1e-3 * static_cast<double>(size)) << size;
        if (size < 64) continue;
        std::vector<float> single(size);
        single[size / 3] = 1;
        rotation.apply(single);
        const std::vector<float> end(single.end() - static_cast<std::ptrdiff_t>(size / 2),
                                     single.end());
        EXPECT_NEAR(product(end, end), 0.5, 0.25) << size;
        for (const float value : single) {
            EXPECT_LT(std::fabs(value), 6 / std::sqrt(static_cast<float>(size))) << size;
        }
    }
}

struct Fields {
    uint32_t bits = 0, bytes = 0;
};

std::vector<Fields> fields_of(Packing packing, uint32_t dims) {
    switch (packing) {
        case Packing::bits0_5:
            return {{1, dims / 16}, {1, dims / 16}};
        case Packing::bits1:
            return {{1, dims / 8}};
        case Packing::bits1_5:
            return {{2, dims / 8}, {1, dims / 16}};
        case Packing::bits2:
            return {{2, dims / 4}};
        default:
            return {{4, dims / 2}};
    }
}

struct alignas(kCodeLineBytes) QueryLine {
    uint8_t bytes[kCodeLineBytes];
};

TEST(BitsDistances, every_target_gives_the_same) {
    std::mt19937_64 random(2);
    int targets = 0;
    for (const Packing packing :
         {Packing::bits0_5, Packing::bits1, Packing::bits1_5, Packing::bits2, Packing::bits4}) {
        for (uint32_t dims = 64; dims <= 1024; dims += 64) {
            const std::vector<Fields> parts = fields_of(packing, dims);
            std::vector<QueryLine> query(1);
            BitsQuery facts{3e6F, 0.7F, -50, parts[0].bytes,
                            parts.size() == 2 ? parts[1].bytes : 0};
            std::memcpy(query[0].bytes, &facts, sizeof(facts));
            // After the code, there are random bytes, which must not matter.
            std::vector<uint8_t> row(sizeof(BitsHeader) + dims / 2 + kCodeLineBytes);
            for (uint8_t& byte : row) byte = static_cast<uint8_t>(random());
            const BitsHeader header{2e6F, 1.5F};
            std::memcpy(row.data(), &header, sizeof(header));
            int64_t sum = 0;
            const uint8_t* at = row.data() + sizeof(header);
            std::vector<uint8_t> parities;
            for (const Fields& part : parts) {
                for (uint32_t shift = 0; shift < 8; shift += part.bits) {
                    std::vector<uint8_t> bytes(line_up(part.bytes));
                    for (uint32_t i = 0; i < part.bytes; ++i) {
                        const int value =
                            random() % 4 == 0 ? 127 : static_cast<int>(random() % 255) - 127;
                        bytes[i] = static_cast<uint8_t>(value);
                        sum += (at[i] >> shift & ((1 << part.bits) - 1)) * value;
                    }
                    for (size_t i = 0; i < bytes.size(); i += kCodeLineBytes) {
                        std::memcpy(query.emplace_back().bytes, bytes.data() + i, kCodeLineBytes);
                    }
                }
                for (const uint8_t byte : std::vector(at, at + part.bytes))
                    parities.push_back(byte ^ std::rotr(byte, 1) ^ std::rotr(byte, 3));
                at = packing == Packing::bits0_5 ? parities.data() : at + part.bytes;
            }
            const double expected = 3e6 + 2e6 - 1.5 * (0.7 * static_cast<double>(sum) + 50);
            uint32_t first = 0;
            for (const CodeTarget target :
                 {CodeTarget::scalar, CodeTarget::sse41, CodeTarget::avx2, CodeTarget::avx512,
                  CodeTarget::vnni, CodeTarget::neon, CodeTarget::dotprod}) {
                const CodeDistances kernel = bits_distances_for(target, packing);
                if (kernel == nullptr) continue;
                ++targets;
                const uint8_t* const rows[] = {row.data()};
                uint32_t distance = 0;
                kernel(query[0].bytes, rows, 1, sizeof(BitsHeader) + dims / 2, &distance);
                if (target == CodeTarget::scalar) first = distance;
                EXPECT_EQ(distance, first);
                EXPECT_NEAR(distance, expected, 2) << int(packing) << " " << dims;
            }
        }
    }
    EXPECT_GE(targets, 1);
    EXPECT_EQ(bits_distances_for(CodeTarget::scalar, Packing::none), nullptr);
}

TEST(BitsDistances, damaged_codes_give_some_distance) {
    QueryLine query[9] = {};
    const BitsQuery facts{1, 1, 1, 8, 0};
    std::memcpy(query[0].bytes, &facts, sizeof(facts));
    const auto distance_of = [&](float squares, float factor) {
        uint8_t row[2 * kCodeLineBytes] = {};
        const BitsHeader header{squares, factor};
        std::memcpy(row, &header, sizeof(header));
        const uint8_t* const rows[] = {row};
        uint32_t distance = 0;
        bits_distances(Packing::bits1)(query[0].bytes, rows, 1, 16, &distance);
        return distance;
    };
    EXPECT_EQ(distance_of(5, 1), 7u);
    EXPECT_EQ(distance_of(NAN, 1), 0u);
    EXPECT_EQ(distance_of(-1e30F, 1), 0u);
    EXPECT_GT(distance_of(1e30F, 1), 1u << 29);
    EXPECT_LT(distance_of(1, INFINITY), 1u << 30);
}

}  // namespace
}  // namespace grape::vector::codes
