#include "core/index/field/packed/packed_block.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "core/query/posting_ranking.h"

namespace grape::index::field::packed {
namespace {

void expect_round_trip(const std::vector<uint32_t>& numbers, Packing packing) {
    std::string bytes;
    const BlockHead head = pack_block(numbers, packing, bytes);
    ASSERT_EQ(bytes.size(), head.size_bytes(numbers.size()));
    const uint8_t* const data = base::as_bytes(bytes.append(kBlockSlackBytes, '\xff')).data();
    std::vector<uint32_t> read(kBlockNumbers);
    unpack_block(head, data, numbers.size(), read.data());
    read.resize(numbers.size());
    ASSERT_EQ(read, numbers);
    const query::Bm25 formula(1.2, 0.75, 100);
    for (size_t i = 0; head.form != BlockHead::kGaps && i < numbers.size(); ++i) {
        ASSERT_EQ(unpack_number(head, data, i), numbers[i]);
        if (packing != Packing::weights) continue;
        ASSERT_LE(formula.share(numbers[i]), formula.share_max(head) * 1.000001F);
    }
}

TEST(PackedBlock, keeps_random_numbers_of_each_width_and_bounds_their_scores) {
    std::mt19937 random(1);
    for (uint32_t round = 0; round < 3300; ++round) {
        std::vector<uint32_t> numbers(round % 5 == 0 ? kBlockNumbers
                                                     : 1 + random() % kBlockNumbers);
        const uint64_t base = round % 7 == 0 ? 0x640001 : random();
        for (uint32_t& each : numbers)
            each = static_cast<uint32_t>(base + (uint64_t{random()} >> round % 33));
        if (round % 2 == 0) std::ranges::sort(numbers);
        for (const Packing packing : {Packing::column, Packing::postings, Packing::weights})
            expect_round_trip(numbers, packing);
    }
}

}  // namespace
}  // namespace grape::index::field::packed
