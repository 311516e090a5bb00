// Term frequencies, lengths and totals that text indexes keep for BM25.
#include "core/index/field/token_postings.h"

#include "core/index/field/token_weight.h"
#include "tests/unit/core/index/field/field_fixture.h"

namespace grape::index::field {
namespace {

TEST(TokenWeight, is_exact_below_8192_and_keeps_13_bits) {
    for (uint32_t count = 0; count < 8192; ++count) ASSERT_EQ(round_count(count), count);
    uint32_t before = 8191;
    for (uint32_t count = 8192; count < 1u << 20; count += 7) {
        const uint32_t shift = static_cast<uint32_t>(std::bit_width(count)) - 13;
        ASSERT_EQ(round_count(count), count >> shift << shift);
        ASSERT_GE(round_count(count), before);
        before = round_count(count);
    }
    const uint32_t largest = round_count(UINT64_MAX);
    EXPECT_EQ(largest, 8191u << 14);
    EXPECT_EQ(round_count(largest), largest);
    const TokenWeight weight = TokenWeight::unpack(TokenWeight::pack(3, 16385));
    EXPECT_EQ(weight.frequency, 3u);
    EXPECT_EQ(weight.length, 16384u);
}

// Row i contains the token "a" (i % 3) times and some words "b".
class TokenPostingsTest : public ::testing::Test {
  protected:
    static constexpr uint32_t kRows = 10000;
    static uint32_t length_of(uint32_t row) { return row % 3 + row % 7; }

    TokenPostingsTest() {
        std::vector<std::string> fields;
        for (uint32_t row = 0; row < kRows; ++row) {
            std::string text = "\"";
            for (uint32_t i = 0; i < row % 3; ++i) text += "a ";
            for (uint32_t i = 0; i < row % 7; ++i) text += "b ";
            fields.push_back(text + "\"");
        }
        const FieldType type = type_of(FieldKind::text);
        segment_ = files_.open(files_.write(*make_segment(type, fields), kRows, {0, kRows}), type);
    }
    TokenPostings postings(std::string_view token) const {
        const auto span = segment_->section().postings_of(token);
        EXPECT_TRUE(span.ok());
        return {segment_->section(), *span};
    }
    static uint32_t weight_of(uint32_t row) {
        return row % 3 == 0 ? 0 : TokenWeight::pack(row % 3, length_of(row));
    }

    FieldFiles files_;
    std::shared_ptr<const FieldSegment> segment_;
};

TEST_F(TokenPostingsTest, reads_all_postings_up_to_a_row) {
    TokenPostings a = postings("a");
    uint32_t row = 0;
    for (uint32_t end = 100; end <= kRows; end += 900) {
        for (;;) {
            const auto rows = a.next(end);
            ASSERT_TRUE(rows.ok());
            if (rows->empty()) break;
            ASSERT_EQ((*a.weights_of(rows->last(1)))[0], weight_of(rows->back()));
            const auto weights = a.weights_of(*rows);
            for (size_t i = 0; i < rows->size(); ++i, ++row) {
                while (row % 3 == 0) ++row;
                ASSERT_EQ((*rows)[i], row);
                ASSERT_EQ((*weights)[i], weight_of(row));
            }
        }
        while (row % 3 == 0) ++row;
        EXPECT_GE(row, end);
    }
    EXPECT_TRUE(postings("c").next(kRows)->empty());
}

TEST_F(TokenPostingsTest, finds_single_rows) {
    for (const uint32_t step : {1u, 2u, 50u, 333u, 4000u, 9999u}) {
        TokenPostings a = postings("a"), c = postings("c");
        for (uint32_t row = 0; row < kRows + 5000; row += step) {
            ASSERT_EQ(*a.find(row), row < kRows ? weight_of(row) : 0) << row << " by " << step;
            ASSERT_EQ(*c.find(row), 0u);
        }
    }
}

TEST_F(TokenPostingsTest, counts_current_documents) {
    RowBitset current(kRows);
    current.set_all();
    const auto expect_totals = [&] {
        uint64_t documents = 0, length = 0;
        current.for_each([&](uint32_t row) {
            documents += length_of(row) > 0 ? 1 : 0;
            length += length_of(row);
        });
        const auto totals = segment_->text_totals(current);
        ASSERT_TRUE(totals.ok());
        EXPECT_EQ(totals->documents, documents);
        EXPECT_EQ(totals->length, length);
    };
    expect_totals();
    // Small changes adjust the previous totals, and large ones compute new totals.
    for (uint32_t row = 5; row < 100; row += 13) {
        current.clear(row);
        expect_totals();
    }
    current.set(5);
    expect_totals();
    for (uint32_t row = 100; row < kRows; row += 2) current.clear(row);
    expect_totals();
    expect_totals();
    current = RowBitset(current.size());
    expect_totals();
}

}  // namespace
}  // namespace grape::index::field
