// Broad conditions that are checked on candidates, compared with evaluating every payload.
#include "core/index/field/check/column_check.h"

#include <random>

#include "core/request/decode/json_filter.h"
#include "tests/unit/core/query/plain_matches.h"
#include "tests/unit/core/query/plain_shard.h"

namespace grape::query {
namespace {

using index::field::FieldKind;

constexpr uint32_t kCheckedRows = 3000;

std::shared_ptr<const Filter> required(std::string_view conditions) {
    request::decode::Context context;
    return *request::decode::read_filter(
        *base::parse_json(base::cat(R"({"must":[)", conditions, "]}")), {}, context);
}

// Two files with `changes` outdated entries, and some entries in memory.
void fill_columns(PlainShard& shard, std::mt19937& random, uint32_t changes, bool has_lists) {
    shard.add_index("n", index::field::type_of(FieldKind::integer));
    shard.add_index("k", index::field::type_of(FieldKind::keyword));
    const auto put = [&](uint32_t row) {
        const std::string one = base::cat(random() % 200);
        const std::string number = random() % 20 == 0               ? "null"
                                   : has_lists && random() % 3 == 0 ? base::cat("[", one, ",150]")
                                                                    : one;
        shard.put(row, payload::PointId::number(row),
                  base::cat(R"({"n":)", number, R"(,"k":"k)", random() % 2, R"("})"));
    };
    for (uint32_t row = 0; row < kCheckedRows; ++row) {
        put(row);
        if (row != kCheckedRows / 2 && row != kCheckedRows - 50) continue;
        for (const char* path : {"n", "k"}) shard.seal(path, false);
    }
    for (uint32_t i = 0; i < changes; ++i) {
        const auto row = static_cast<uint32_t>(random() % kCheckedRows);
        i % 2 == 0 ? put(row) : shard.remove(row);
    }
    shard.publish();
}

void expect_rows_of_payloads(const PlainShard& shard, const std::string& conditions) {
    SCOPED_TRACE(conditions);
    const auto filter = required(conditions);
    const index::field::RowBitset wanted = *plain_matches(*filter, shard);
    const auto made = RowFilter::make(*filter, shard, true);
    ASSERT_TRUE(made.ok());
    RowFilter& rows = **made;
    ASSERT_TRUE(rows.is_exact());
    EXPECT_EQ(rows.count_max(), wanted.count());
    for (uint32_t row = 0; row < shard.high(); ++row) {
        ASSERT_EQ(rows.may_match(row), wanted.test(row)) << row;
        ASSERT_EQ(*rows.matches(row), wanted.test(row)) << row;
    }
    EXPECT_TRUE(rows.possible() == wanted);
    EXPECT_TRUE(rows.status().ok());
}

TEST(ColumnCheck, finds_and_counts_the_rows_that_payloads_give) {
    for (uint32_t seed = 0; seed < 6; ++seed) {
        SCOPED_TRACE(base::cat("seed ", seed));
        std::mt19937 random(seed);
        PlainShard shard;
        fill_columns(shard, random, std::array{0U, 16U, 900U}[seed % 3], seed >= 3);
        for (int i = 0; i < 5; ++i) {
            const auto low = random() % 120;
            const std::string range = base::cat(R"({"key":"n","range":{"gt":)", low, R"(,"lte":)",
                                                low + 20 + random() % 100, "}}");
            const std::string word = R"({"key":"k","match":{"value":"k1"}})";
            const std::string rare = base::cat(R"({"key":"n","match":{"value":)", low, "}}");
            for (const std::string& each :
                 {range, word, base::cat(word, ",", rare), base::cat(rare, ",", word),
                  base::cat(range, ",", word)})
                expect_rows_of_payloads(shard, each);
        }
    }
}

// A small cache has fewer slices, and loses them.
TEST(ColumnCheck, ranges_from_cached_slices_have_the_rows_that_payloads_give) {
    for (uint32_t seed = 0; seed < 6; ++seed) {
        SCOPED_TRACE(base::cat("seed ", seed));
        std::mt19937 random(seed);
        PlainShard shard;
        fill_columns(shard, random, seed % 3 * 200, seed >= 3);
        index::field::BitsetCache cache(seed % 2 == 0 ? 1 << 20 : 8000);
        shard.cache = &cache;
        for (int i = 0; i < 12; ++i) {
            const auto low = random() % 120;
            expect_rows_of_payloads(
                shard, base::cat(R"({"key":"n","range":{"gte":)", i % 4 == 0 ? 0 : low, R"(,"lt":)",
                                 low + 20 + random() % 200, "}}"));
        }
    }
}

TEST(ColumnCheck, lists_the_rows_of_a_condition_only_at_its_second_use) {
    std::mt19937 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp): the test must repeat
    PlainShard shard;
    fill_columns(shard, random, 16, false);
    const std::string word = R"({"key":"k","match":{"value":"k1"}})";
    const index::field::FieldLookup lookup = index::field::KeySet::of({"k1"});
    const auto& segment = *shard.field(index::field::path_of("k"))->sources[0]->as_segment();
    for (const std::string& conditions :
         {word, base::cat(word, R"(,{"key":"n","match":{"value":7}})")}) {
        index::field::BitsetCache cache(1 << 20);
        shard.cache = &cache;
        const auto filter = required(conditions);
        for (const bool is_listed : {false, true}) {
            ASSERT_TRUE(RowFilter::make(*filter, shard, true).ok());
            EXPECT_EQ(index::field::check::CachedAnswer(segment, lookup, &cache).find() != nullptr,
                      is_listed);
        }
    }
}

}  // namespace
}  // namespace grape::query
