// The kernels of every CPU target, compared with plain sums.
#include "core/vector/codes/neighbours.h"

#include <gtest/gtest.h>

#include <bit>
#include <cstring>
#include <random>
#include <vector>

#include "core/vector/convert.h"
#include "tests/unit/core/vector/codes/target_kernels.h"

namespace grape::vector::codes {
namespace {

struct alignas(kCodeLineBytes) NeighbourLine {
    uint8_t bytes[kCodeLineBytes];
};

struct NeighbourCase {
    uint32_t bits = 0, groups = 0;
    std::vector<NeighbourLine> query_lines, code_lines;

    uint8_t* query() { return reinterpret_cast<uint8_t*>(query_lines.data()); }
    uint8_t* codes() { return reinterpret_cast<uint8_t*>(code_lines.data()); }
    uint8_t* table(size_t number) { return query() + kCodeLineBytes + 16 * number; }
    uint8_t* numbers() { return codes() + size_t{groups} * kNeighbourCount * bits; }
};

NeighbourCase random_neighbours(std::mt19937_64& random, uint32_t bits, uint32_t dims) {
    NeighbourCase out{bits, neighbour_groups(dims), {}, {}};
    out.query_lines.resize(1 + out.groups / 2);
    out.code_lines.resize(neighbour_bytes(dims, bits) / kCodeLineBytes);
    for (NeighbourLine& line : out.code_lines) {
        for (uint8_t& byte : line.bytes) byte = static_cast<uint8_t>(random());
    }
    NeighbourQuery facts{3.5F, 0.25F, 1000, out.groups};
    std::memcpy(out.query(), &facts, sizeof(facts));
    for (size_t i = 0; i < size_t{2} * out.groups; ++i) {
        for (size_t b = 0; b < 16; ++b) {
            out.table(i)[b] = static_cast<uint8_t>(random() % (2 * kNeighbourOffset + 1));
        }
    }
    std::uniform_real_distribution<float> number(-50, 50);
    for (size_t i = 0; i < size_t{2} * kNeighbourCount; ++i) {
        const uint16_t half = f32_to_f16(number(random));
        std::memcpy(out.numbers() + 2 * i, &half, sizeof(half));
    }
    return out;
}

uint32_t expected_distance(NeighbourCase& each, uint32_t neighbour, uint32_t distance) {
    int64_t sum = 0;
    const uint8_t* code = each.codes() + neighbour_byte(neighbour);
    for (uint32_t group = 0; group < each.groups; ++group) {
        for (uint32_t bit = 0; bit < each.bits; ++bit, code += kNeighbourCount) {
            sum +=
                int64_t{each.table(2 * group)[*code & 15] + each.table(2 * group + 1)[*code >> 4]}
                << bit;
        }
    }
    NeighbourQuery facts;
    std::memcpy(&facts, each.query(), sizeof(facts));
    uint16_t a = 0, b = 0;
    std::memcpy(&a, each.numbers() + 4 * neighbour, sizeof(a));
    std::memcpy(&b, each.numbers() + 4 * neighbour + 2, sizeof(b));
    const float product = static_cast<float>(sum) * facts.per_product - facts.shift;
    const float estimate =
        f16_to_f32(a) * facts.a_unit + f16_to_f32(b) * product + static_cast<float>(distance);
    return estimate > 0 ? static_cast<uint32_t>(estimate) : 0;
}

constexpr CodeTarget kNeighbourTargets[] = {CodeTarget::scalar, CodeTarget::sse41, CodeTarget::avx2,
                                            CodeTarget::avx512, CodeTarget::vnni,  CodeTarget::neon,
                                            CodeTarget::dotprod};

TEST(Neighbours, kernels_agree_with_plain_sums) {
    std::mt19937_64 random(7);
    for (const uint32_t bits : {1u, 2u}) {
        for (const uint32_t dims : {1u, 16u, 100u, 256u, 384u, 4096u, 9000u}) {
            NeighbourCase each = random_neighbours(random, bits, dims);
            const auto distance = static_cast<uint32_t>(random() % 100'000);
            const auto bound = static_cast<uint32_t>(random() % 100'000);
            for (const CodeTarget target : kNeighbourTargets) {
                const NeighbourDistances kernel = neighbour_distances_for(target, bits);
                if (kernel == nullptr) continue;
                SCOPED_TRACE(testing::Message()
                             << bits << " bits, " << dims << " dimensions, target "
                             << static_cast<int>(target));
                uint32_t distances[kNeighbourCount];
                const uint32_t near =
                    kernel(each.query(), each.codes(), each.codes(), distance, bound, distances);
                for (uint32_t i = 0; i < kNeighbourCount; ++i) {
                    EXPECT_EQ(distances[i], expected_distance(each, i, distance));
                    EXPECT_EQ(near >> i & 1, distances[i] < bound ? 1u : 0u);
                }
            }
        }
    }
}

// A damaged file may contain infinity and NaN.
TEST(Neighbours, estimates_are_always_small_enough) {
    std::mt19937_64 random(8);
    NeighbourCase each = random_neighbours(random, 1, 128);
    for (size_t i = 0; i < size_t{2} * kNeighbourCount; ++i) {
        const auto half = static_cast<uint16_t>(i % 4 < 2 ? 0x7C00 + i : 0xFC00 + i);
        std::memcpy(each.numbers() + 2 * i, &half, sizeof(half));
    }
    std::vector<uint32_t> first(kNeighbourCount);
    neighbour_distances_for(CodeTarget::scalar, 1)(each.query(), each.codes(), each.codes(), 5,
                                                   UINT32_MAX, first.data());
    for (const CodeTarget target : kNeighbourTargets) {
        const NeighbourDistances kernel = neighbour_distances_for(target, 1);
        if (kernel == nullptr) continue;
        std::vector<uint32_t> distances(kNeighbourCount);
        EXPECT_EQ(kernel(each.query(), each.codes(), each.codes(), 5, UINT32_MAX, distances.data()),
                  UINT32_MAX);
        EXPECT_EQ(distances, first);
        for (const uint32_t distance : distances) EXPECT_LT(distance, 1u << 30);
    }
}

TEST(Neighbours, all_targets_choose_the_same_fields) {
    std::mt19937_64 random(9);
    std::vector<uint8_t> node(192), code(192), wanted(192), fields(192);
    for (uint8_t& byte : node) byte = random() & kCodeMax;
    for (uint8_t& byte : code) byte = random() & kCodeMax;
    for (const uint32_t bits : {1u, 2u}) {
        const FieldProducts first = neighbour_fields_for(CodeTarget::scalar, bits)(
            node.data(), code.data(), 192, 30, wanted.data());
        for (const CodeTarget target : kNeighbourTargets) {
            const NeighbourFields kernel = neighbour_fields_for(target, bits);
            if (kernel == nullptr) continue;
            const FieldProducts products = kernel(node.data(), code.data(), 192, 30, fields.data());
            EXPECT_EQ(fields, wanted);
            EXPECT_EQ(products.with_difference, first.with_difference);
            EXPECT_EQ(products.with_node, first.with_node);
        }
    }
}

TEST(Hadamard, all_targets_agree_with_the_matrix_and_with_each_other) {
    std::mt19937_64 random(10);
    std::normal_distribution<float> normal;
    for (size_t size = 1; size <= 2048; size *= 2) {
        std::vector<float> input(size), factors(size);
        for (float& value : input) value = normal(random);
        for (float& value : factors) value = normal(random);
        std::vector<float> wanted = input;
        hadamard_kernel_for(CodeTarget::scalar)(wanted.data(), factors.data(), size);
        for (size_t row = 0; row < size; ++row) {
            double sum = 0;
            for (size_t i = 0; i < size; ++i) {
                sum += (std::popcount(row & i) % 2 == 0 ? 1.0 : -1.0) * input[i] * factors[i];
            }
            EXPECT_NEAR(wanted[row], sum, 1e-3) << size;
        }
        for (const CodeTarget target : kNeighbourTargets) {
            const Hadamard kernel = hadamard_kernel_for(target);
            if (kernel == nullptr) continue;
            std::vector<float> values = input;
            kernel(values.data(), factors.data(), size);
            EXPECT_EQ(values, wanted) << size;
        }
    }
}

}  // namespace
}  // namespace grape::vector::codes
