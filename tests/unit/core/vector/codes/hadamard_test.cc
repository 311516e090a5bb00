// The kernels of every CPU target, compared with plain sums.
#include <gtest/gtest.h>

#include <bit>
#include <random>
#include <vector>

#include "tests/unit/core/vector/codes/target_kernels.h"

namespace grape::vector::codes {
namespace {

constexpr CodeTarget kHadamardTargets[] = {CodeTarget::scalar, CodeTarget::sse41, CodeTarget::avx2,
                                           CodeTarget::avx512, CodeTarget::vnni,  CodeTarget::neon,
                                           CodeTarget::dotprod};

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
        for (const CodeTarget target : kHadamardTargets) {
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
