// The kernel for entries of every CPU target, compared with plain sums.
#include "core/vector/codes/entries.h"

#include <gtest/gtest.h>

#include <bit>
#include <random>
#include <vector>

#include "tests/unit/core/vector/codes/target_kernels.h"

namespace grape::vector::codes {
namespace {

struct alignas(16) EntryTable {
    uint8_t sums[16];
};

struct EntryCase {
    EntryCase(std::mt19937_64& random, uint32_t bits, uint32_t dims) {
        const uint32_t groups = field_groups(dims);
        tables.resize(2 * (groups + kEntryStepBytes));
        // The sums of the largest case would overflow 16 bits.
        for (size_t i = 0; i < size_t{2} * groups; ++i) {
            for (uint8_t& sum : tables[i].sums)
                sum = static_cast<uint8_t>(2 * kTableOffset - random() % (dims > 5000 ? 2 : 121));
        }
        query = {tables.front().sums, groups * bits, dims % 2 == 0 ? 1.0F : 0.0F, 0.25F, 1000};
        std::uniform_real_distribution<float> number(-50, 50);
        for (size_t i = 0; i < kBatchEntries; ++i) {
            std::vector<uint8_t>& entry = entries[i];
            entry.resize(query.code_bytes + 4 + kEntryStepBytes);
            for (uint8_t& byte : entry) byte = static_cast<uint8_t>(random());
            uint32_t sum = 0;
            for (size_t at = 0; at < query.code_bytes; ++at) {
                const EntryTable* const two = &tables[at / bits * 2];
                sum +=
                    static_cast<uint32_t>(two[0].sums[entry[at] & 15] + two[1].sums[entry[at] >> 4])
                    << at % bits;
            }
            float numbers[2] = {};
            for (size_t k = 0; k < 2; ++k) {
                const uint32_t upper = std::bit_cast<uint32_t>(number(random)) >> 16;
                entry[query.code_bytes + 2 * k] = static_cast<uint8_t>(upper);
                entry[query.code_bytes + 2 * k + 1] = static_cast<uint8_t>(upper >> 8);
                numbers[k] = std::bit_cast<float>(upper << 16);
            }
            batch.entries[i] = entry.data();
            batch.bases[i] = number(random);
            batch.margins[i] = number(random);
            least[i] = (batch.bases[i] + numbers[0] * query.per_a) +
                       numbers[1] * (static_cast<float>(sum) * query.per_sum +
                                     (batch.margins[i] - query.shift));
        }
    }

    std::vector<EntryTable> tables;
    std::vector<uint8_t> entries[kBatchEntries];
    EntryQuery query;
    EntryBatch batch{};
    float least[kBatchEntries] = {};
};

TEST(Entries, kernels_agree_with_plain_sums) {
    std::mt19937_64 random(7);
    for (const uint32_t bits : {1U, 2U}) {
        for (const uint32_t dims : {1U, 16U, 100U, 257U, 384U, 4096U, 9000U}) {
            const EntryCase each(random, bits, dims);
            for (auto target = uint8_t{0}; target <= static_cast<uint8_t>(CodeTarget::dotprod);
                 ++target) {
                const CompareEntries kernel =
                    kernel_for(static_cast<CodeTarget>(target), &CodeKernels::entries, bits);
                if (kernel == nullptr) continue;
                SCOPED_TRACE(testing::Message()
                             << bits << " bits, " << dims << " dimensions, target " << int{target});
                for (const uint32_t count : {1U, 17U, 32U, 33U, 64U}) {
                    const float bound = each.least[random() % count];
                    float least[kBatchEntries];
                    uint64_t near = kernel(each.query, each.batch, {count, bound}, least);
                    for (uint32_t i = 0; i < count; ++i, near >>= 1) {
                        ASSERT_EQ(least[i], each.least[i]) << i;
                        ASSERT_EQ(near & 1, least[i] <= bound ? 1U : 0U) << i;
                    }
                    EXPECT_EQ(near, 0U);
                }
            }
        }
    }
}

}  // namespace
}  // namespace grape::vector::codes
