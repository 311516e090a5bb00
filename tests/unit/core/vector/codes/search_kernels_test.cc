// SearchKernels of every CPU target, compared with plain loops.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <random>
#include <vector>

#include "core/vector/codes/code_distance.h"

namespace grape::vector::codes {
namespace {

std::vector<const SearchKernels*> all_search_kernels() {
    std::vector<const SearchKernels*> out;
    for (int target = 0; target <= static_cast<int>(CodeTarget::dotprod); ++target) {
        const CodeKernels* const kernels = code_kernels_for(static_cast<CodeTarget>(target));
        if (kernels != nullptr) out.push_back(&kernels->search);
    }
    return out;
}

TEST(SearchKernels, encode_values_in_the_same_way) {
    std::mt19937_64 random(1);
    std::normal_distribution<float> normal;
    std::vector<float> values(333), centres(333);
    for (float& value : values) value = normal(random);
    for (float& value : centres) value = normal(random);
    values[5] = values[332] = NAN;
    std::vector<uint8_t> wanted;
    for (size_t i = 0; i < values.size(); ++i) {
        const float place = (values[i] - centres[i]) * 30 + 64;
        wanted.push_back(static_cast<uint8_t>(place > 0 ? std::min(place, 127.0F) : 0));
    }
    for (const SearchKernels* kernels : all_search_kernels()) {
        std::vector<uint8_t> code(values.size());
        kernels->encode(values.data(), centres.data(), values.size(), 30, code.data());
        EXPECT_EQ(code, wanted);
    }
}

TEST(SearchKernels, subtract_floats_without_alignment) {
    const float values[] = {5, 7, 9}, others[] = {1, 2, 3};
    uint8_t bytes[sizeof(others) + 1];
    std::memcpy(bytes + 1, others, sizeof(others));
    for (const SearchKernels* kernels : all_search_kernels()) {
        std::vector<float> rest(3);
        kernels->subtract(values, bytes + 1, rest.size(), rest.data());
        EXPECT_EQ(rest, (std::vector<float>{4, 5, 6}));
    }
}

}  // namespace
}  // namespace grape::vector::codes
