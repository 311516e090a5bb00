// SearchKernels of every CPU target, compared with plain loops.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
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

TEST(SearchKernels, make_tables_with_all_sums_of_four_values) {
    std::mt19937_64 random(2);
    for (const uint32_t dims : {1u, 16u, 100u, 256u, 784u}) {
        std::vector<int> values(size_t{8} * field_groups(dims));
        std::vector<uint8_t> code, wanted(4 * values.size(), kTableOffset);
        std::vector<float> floats, centre;
        int sum = 0;
        for (uint32_t d = 0; d < dims; ++d) {
            sum += values[d] = static_cast<int>(d == 0 ? 0 : random() % 31) - kTableValueMax;
            centre.push_back(static_cast<float>(random() % 100));
            floats.push_back(centre[d] + static_cast<float>(2 * values[d]));
            code.push_back(static_cast<uint8_t>(kCodeOrigin + 4 * values[d]));
        }
        for (size_t i = 0; i < 4 * wanted.size(); ++i) {
            const size_t at = i / 4, bit = i % 4;
            if ((at >> bit & 1) == 0) continue;
            wanted[at] = static_cast<uint8_t>(wanted[at] + values[at / 16 * 4 + bit]);
        }
        for (const SearchKernels* kernels : all_search_kernels()) {
            std::vector<uint8_t> tables(wanted.size());
            EXPECT_EQ(kernels->make_tables(code.data(), dims, 0.25F, tables.data()), sum);
            EXPECT_EQ(tables, wanted) << dims;
            std::vector<float> rest(dims);
            kernels->subtract(floats.data(), reinterpret_cast<const uint8_t*>(centre.data()), dims,
                              rest.data());
            float per_step = 0;
            std::ranges::fill(tables, 0);
            EXPECT_EQ(kernels->scale_to_tables(rest.data(), dims, &per_step, tables.data()), sum);
            EXPECT_EQ(per_step, 0.5F);
            EXPECT_EQ(tables, wanted) << dims;
        }
    }
}

}  // namespace
}  // namespace grape::vector::codes
