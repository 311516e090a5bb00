// The kernels for entries of every CPU target, compared with plain sums.
#include "core/vector/codes/entries.h"

#include <gtest/gtest.h>

#include <bit>
#include <random>
#include <vector>

#include "core/base/bytes.h"
#include "core/vector/codes/code_distance.h"

namespace grape::vector::codes {
namespace {

struct alignas(16) EntryTable {
    uint8_t bytes[16];
};

// All numbers are small and whole, or halves, so that no operation rounds.
struct EntryCase {
    EntryCase(std::mt19937_64& random, uint32_t bits, uint32_t dims) : values(dims) {
        const int most = field_facts(bits).value_max, highest = (1 << bits) - 1;
        // The sums of the largest case would overflow 16 bits.
        const bool is_extreme = dims > 5000;
        const auto draw = [&](int low, int high) {
            return static_cast<float>(
                low + static_cast<int>(random() % static_cast<unsigned>(high - low + 1)));
        };
        for (float& value : values) value = draw(is_extreme ? most - 1 : -most, most);
        values[0] = static_cast<float>(most);
        const size_t code_bytes = entry_code_bytes(dims, bits);
        for (size_t i = 0; i < kBatchEntries; ++i) {
            std::vector<uint8_t> fields((size_t{dims} + 15) / 16 * 16);
            float product = 0;
            for (size_t d = 0; d < dims; ++d) {
                const float field = draw(is_extreme && d > 9 ? highest : 0, highest);
                fields[d] = static_cast<uint8_t>(field);
                product += (field - static_cast<float>(highest) / 2) * values[d];
            }
            std::vector<uint8_t>& entry = entries[i];
            entry.resize(code_bytes + 4 + kEntryStepBytes);
            for (uint8_t& byte : entry) byte = static_cast<uint8_t>(random());
            put_fields(fields.data(), dims, bits, entry.data());
            const float a = draw(-50, 50), b = draw(-2, 2);
            base::store_le(&entry[code_bytes],
                           std::bit_cast<uint32_t>(a) >> 16 | std::bit_cast<uint32_t>(b));
            batch.entries[i] = entry.data();
            batch.bases[i] = draw(-50, 50);
            batch.margins[i] = draw(-50, 50);
            least[i] = batch.bases[i] + a + b * (product + batch.margins[i]);
        }
    }

    std::vector<float> values;
    std::vector<uint8_t> entries[kBatchEntries];
    EntryBatch batch{};
    float least[kBatchEntries] = {};
};

TEST(Entries, kernels_agree_with_plain_sums) {
    std::mt19937_64 random(7);
    for (const uint32_t bits : {1U, 2U, 4U}) {
        for (const uint32_t dims : {1U, 16U, 100U, 257U, 384U, 4096U, 9000U}) {
            const EntryCase each(random, bits, dims);
            for (int target = 0; target <= static_cast<int>(CodeTarget::dotprod); ++target) {
                const CodeKernels* const kernels =
                    code_kernels_for(static_cast<CodeTarget>(target));
                if (kernels == nullptr) continue;
                SCOPED_TRACE(testing::Message()
                             << bits << " bits, " << dims << " dimensions, target " << target);
                std::vector<EntryTable> tables(table_bytes(dims, bits) / 16, EntryTable{{1, 2, 3}});
                const EntryQuery query = kernels->search.entry_query(
                    each.values.data(), dims, bits, reinterpret_cast<uint8_t*>(tables.data()));
                ASSERT_EQ(query.step, 1);
                for (const uint32_t count : {1U, 17U, 32U, 33U, 64U}) {
                    const float bound = each.least[random() % count];
                    float least[kBatchEntries];
                    uint64_t near = query.compare(query, each.batch, {count, bound}, least);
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
