// Distances between codes. The kernels of every CPU target are compared with a plain sum.
#include "core/vector/codes/code_distance.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <random>
#include <vector>

#include "tests/unit/core/vector/codes/target_kernels.h"

namespace grape::vector::codes {
namespace {

constexpr CodeTarget kTargets[] = {CodeTarget::scalar, CodeTarget::sse41, CodeTarget::avx2,
                                   CodeTarget::avx512, CodeTarget::vnni,  CodeTarget::neon,
                                   CodeTarget::dotprod};
constexpr CodeMeasure kMeasures[] = {CodeMeasure::squares, CodeMeasure::differences};

struct alignas(kCodeLineBytes) Line {
    uint8_t bytes[kCodeLineBytes];
};
using Code = std::vector<Line>;

const uint8_t* bytes_of(const Code& code) {
    return code.front().bytes;
}

Code random_code(std::mt19937_64& random, size_t lines) {
    Code out(lines);
    for (Line& line : out) {
        for (uint8_t& byte : line.bytes) {
            // Extreme values are frequent, so that a sum in too few bits overflows.
            const auto draw = random();
            byte = draw % 4 == 0 ? 0 : draw % 4 == 1 ? kCodeMax : uint8_t(draw >> 8 & kCodeMax);
        }
    }
    return out;
}

uint32_t expected(const Code& a, const Code& b, CodeMeasure measure) {
    uint32_t sum = 0;
    for (size_t i = 0; i < a.size() * kCodeLineBytes; ++i) {
        const int apart = std::abs(int{bytes_of(a)[i]} - int{bytes_of(b)[i]});
        sum += static_cast<uint32_t>(measure == CodeMeasure::squares ? apart * apart : apart);
    }
    return sum;
}

TEST(CodeDistance, every_target_gives_the_exact_sum) {
    std::mt19937_64 random(1);
    int targets = 0;
    for (const CodeTarget target : kTargets) {
        if (code_distances_for(target, CodeMeasure::squares) == nullptr) continue;
        ++targets;
        for (size_t lines = 1; lines <= 20; ++lines) {
            const Code query = random_code(random, lines);
            std::vector<Code> rows;
            std::vector<const uint8_t*> pointers;
            for (int i = 0; i < 40; ++i) rows.push_back(random_code(random, lines));
            for (const Code& row : rows) pointers.push_back(bytes_of(row));
            for (const CodeMeasure measure : kMeasures) {
                std::vector<uint32_t> distances(rows.size());
                code_distances_for(target, measure)(bytes_of(query), pointers.data(), rows.size(),
                                                    lines * kCodeLineBytes, distances.data());
                for (size_t i = 0; i < rows.size(); ++i) {
                    ASSERT_EQ(distances[i], expected(query, rows[i], measure))
                        << "target " << int(target) << ", lines " << lines;
                }
            }
        }
    }
    EXPECT_GE(targets, 1);
}

TEST(CodeDistance, the_largest_sum_fits) {
    constexpr size_t lines = 65600 / kCodeLineBytes;
    Code low(lines), high(lines);
    for (Line& line : low) std::fill(std::begin(line.bytes), std::end(line.bytes), uint8_t{0});
    for (Line& line : high) std::fill(std::begin(line.bytes), std::end(line.bytes), kCodeMax);
    const uint8_t* row = bytes_of(high);
    for (const CodeTarget target : kTargets) {
        const CodeDistances kernel = code_distances_for(target, CodeMeasure::squares);
        if (kernel == nullptr) continue;
        uint32_t distance = 0;
        kernel(bytes_of(low), &row, 1, lines * kCodeLineBytes, &distance);
        EXPECT_EQ(distance, 127u * 127u * lines * kCodeLineBytes);
        EXPECT_LT(distance, 1u << 30);
    }
}

TEST(CodeDistance, the_best_target_is_one_of_them) {
    for (const CodeMeasure measure : kMeasures) {
        bool known = false;
        for (const CodeTarget target : kTargets) {
            known |= code_distances_for(target, measure) == code_distances(measure);
        }
        EXPECT_TRUE(known);
    }
    EXPECT_EQ(code_distances_for(CodeTarget::scalar, static_cast<CodeMeasure>(0)), nullptr);
    EXPECT_EQ(code_distances_for(CodeTarget::scalar, static_cast<CodeMeasure>(3)), nullptr);
}

}  // namespace
}  // namespace grape::vector::codes
