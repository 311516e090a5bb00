// Segments of payload indexes. Most tests query the same entries in memory and in a file and expect
// equal results.
#include "core/index/field/field_segment.h"

#include <random>
#include <set>
#include <thread>

#include "tests/unit/core/index/field/field_fixture.h"

namespace grape::index::field {
namespace {

using Rows = std::vector<uint32_t>;

// Holds the same entries in an in-memory segment and in a file segment.
class FieldSegmentTest : public ::testing::Test {
  protected:
    void make(const FieldType& type, const std::vector<std::string>& fields) {
        memory_ = make_segment(type, fields);
        const auto length = static_cast<uint32_t>(fields.size());
        view_ = std::make_unique<FieldMemoryView>(memory_, length);
        segment_ = files_.open(files_.write(*memory_, length, {0, length}), type);
        ASSERT_NE(segment_, nullptr);
    }
    // Returns the matching rows. Both segments must agree, and the number of rows must be
    // within their estimates.
    Rows find(const FieldLookup& lookup) {
        Rows rows = rows_of(*segment_, lookup);
        EXPECT_EQ(rows_of(*view_, lookup), rows);
        const FieldSource* const sources[] = {segment_.get(), view_.get()};
        for (const FieldSource* source : sources) {
            const auto estimate = source->estimate(lookup);
            EXPECT_TRUE(estimate.ok());
            if (!estimate.ok()) continue;
            EXPECT_LE(estimate->min, rows.size());
            EXPECT_GE(estimate->max, rows.size());
            EXPECT_LE(estimate->min, estimate->expected);
            EXPECT_LE(estimate->expected, estimate->max);
        }
        return rows;
    }

    FieldFiles files_;
    std::shared_ptr<FieldMemorySegment> memory_;
    std::unique_ptr<FieldMemoryView> view_;
    std::shared_ptr<const FieldSegment> segment_;
};

TEST_F(FieldSegmentTest, finds_keywords) {
    make(type_of(FieldKind::keyword),
         {R"("oak")", R"(["elm","oak"])", "3", "null", "[]", R"(["ash",7])", R"("elm")"});
    EXPECT_EQ(find(KeySet::of({"oak"})), (Rows{0, 1}));
    EXPECT_EQ(find(KeySet::of({"oak", "ash", "yew"})), (Rows{0, 1, 5}));
    EXPECT_EQ(find(KeySet::of({})), Rows{});
    EXPECT_EQ(find(KeySet::of({"oak"}, true)), (Rows{1, 5, 6}));
    EXPECT_EQ(find(KeySet::of({"oak", "elm"}, true)), (Rows{5}));
    EXPECT_EQ(find(KeySet::of({}, true)), (Rows{0, 1, 5, 6}));
    EXPECT_EQ(find(prefix_range("a")), (Rows{5}));
    EXPECT_EQ(find(prefix_range("")), (Rows{0, 1, 5, 6}));
    EXPECT_EQ(find(prefix_range("oaks")), Rows{});
    EXPECT_EQ(find(KeyRange{"", ""}), Rows{});
}

TEST_F(FieldSegmentTest, finds_numbers_in_ranges) {
    make(type_of(FieldKind::integer), {"5", "[-1,10]", "2.5", "7", "9007199254740993", "null"});
    EXPECT_EQ(find(number_range({.gte = 5})), (Rows{0, 1, 3, 4}));
    EXPECT_EQ(find(number_range({.lt = 7, .gt = 5})), Rows{});
    EXPECT_EQ(find(number_range({.lt = 0})), (Rows{1}));
    EXPECT_EQ(find(number_range({.gt = 9007199254740993})), Rows{});
    EXPECT_EQ(find(number_range({.gt = 9007199254740992.0})), (Rows{4}));
    EXPECT_EQ(find(number_range({.gte = 9007199254740992.0})), (Rows{4}));
    EXPECT_EQ(find(KeySet::of({number_key(10), number_key(7)})), (Rows{1, 3}));
}

TEST_F(FieldSegmentTest, finds_places) {
    make(type_of(FieldKind::geo),
         {R"({"lon":13.4,"lat":52.5})", R"([{"lon":2.35,"lat":48.86},{"lon":-74,"lat":40.7}])",
          R"({"lon":179.9,"lat":0})", R"({"lon":-179.9,"lat":0})", R"("Rome")"});
    EXPECT_EQ(find(GeoArea{GeoBox{{0, 60}, {20, 40}}}), (Rows{0, 1}));
    EXPECT_EQ(find(GeoArea{GeoBox{{170, 10}, {-170, -10}}}), (Rows{2, 3}));
    EXPECT_EQ(find(GeoArea{GeoRadius{{-74, 40}, 100000}}), (Rows{1}));
    EXPECT_EQ(find(GeoArea{GeoRadius{{180, 0}, 20000}}), (Rows{2, 3}));
    EXPECT_EQ(find(GeoArea{GeoPolygon{{{0, 40}, {30, 40}, {30, 60}, {0, 60}, {0, 40}},
                                      {{{1, 45}, {5, 45}, {5, 50}, {1, 50}, {1, 45}}}}}),
              (Rows{0}));
    EXPECT_EQ(find(GeoArea{GeoRadius{{0, 0}, 30000000}}), (Rows{0, 1, 2, 3}));
}

TEST_F(FieldSegmentTest, finds_tokens_and_phrases) {
    make(type_of(FieldKind::text, true),
         {R"("The red fox")", R"("the fox is red")", R"(["a red","fox"])", "17", R"("fox fox")"});
    using Kind = TokenMatch::Kind;
    EXPECT_EQ(find(TokenMatch{Kind::all, {"red", "fox"}}), (Rows{0, 1, 2}));
    EXPECT_EQ(find(TokenMatch{Kind::all, {"fox", "owl"}}), Rows{});
    EXPECT_EQ(find(TokenMatch{Kind::any, {"the", "owl"}}), (Rows{0, 1}));
    EXPECT_EQ(find(TokenMatch{Kind::any, {"fox", "fox"}}), (Rows{0, 1, 2, 4}));
    EXPECT_EQ(find(TokenMatch{Kind::phrase, {"red", "fox"}}), (Rows{0, 2}));
    EXPECT_EQ(find(TokenMatch{Kind::phrase, {"fox", "fox"}}), (Rows{4}));
    EXPECT_EQ(find(TokenMatch{Kind::phrase, {"fox"}}), (Rows{0, 1, 2, 4}));
    EXPECT_EQ(find(TokenMatch{Kind::all, {}}), Rows{});
    EXPECT_EQ(find(RowFact{RowFact::Kind::other}), (Rows{3}));
}

TEST_F(FieldSegmentTest, finds_facts) {
    make(type_of(FieldKind::keyword),
         {R"("a")", "null", "[]", "[null]", R"(["a","b",1])", "[1,2,3,4,5]", "{}"});
    EXPECT_EQ(find(RowFact{RowFact::Kind::every_row}), (Rows{0, 1, 2, 3, 4, 5, 6}));
    EXPECT_EQ(find(RowFact{RowFact::Kind::empty}), (Rows{1, 2}));
    EXPECT_EQ(find(RowFact{RowFact::Kind::null}), (Rows{1, 3}));
    EXPECT_EQ(find(RowFact{RowFact::Kind::other}), (Rows{4, 5, 6}));
    EXPECT_EQ(find(RowFact{RowFact::Kind::several}), Rows{});
    EXPECT_EQ(find(CountRange{0, 0}), (Rows{1, 2}));
    EXPECT_EQ(find(CountRange{2, 4}), (Rows{4}));
    EXPECT_EQ(find(CountRange{5, UINT64_MAX}), (Rows{5}));
    EXPECT_EQ(find(CountRange{3, 2}), Rows{});
    EXPECT_EQ(find(CountRange{}), (Rows{0, 1, 2, 3, 4, 5, 6}));
}

TEST_F(FieldSegmentTest, reads_the_values_of_a_row) {
    make(type_of(FieldKind::keyword), {R"("a")", "7", R"(["b","a"])"});
    FieldValues values;
    for (const FieldSource* source : {static_cast<const FieldSource*>(segment_.get()),
                                      static_cast<const FieldSource*>(view_.get())}) {
        auto found = source->read(2, 3, values);
        ASSERT_TRUE(found.ok());
        EXPECT_TRUE(*found);
        EXPECT_EQ(keys_of(values), (std::vector<std::string>{"a", "b"}));
        EXPECT_EQ(values.facts.values_count, 2u);
        found = source->read(1, 2, values);
        ASSERT_TRUE(found.ok());
        EXPECT_TRUE(*found);
        EXPECT_TRUE(values.facts.has_other);
        found = source->read(9, 3, values);
        EXPECT_TRUE(found.ok() && !*found);
        found = source->read(1, 7, values);
        EXPECT_TRUE(found.ok() && !*found);
    }
}

// Returns all keys in order, each followed by its row.
std::string walk(const FieldSource& source, bool descending,
                 std::optional<std::string> from = std::nullopt) {
    std::string out;
    auto cursor = source.ordered(descending, std::move(from));
    EXPECT_TRUE(cursor.ok());
    for (;;) {
        const auto more = (*cursor)->next();
        EXPECT_TRUE(more.ok());
        if (!more.ok() || !*more) return out;
        for (const uint32_t row : (*cursor)->rows()) {
            out += std::string((*cursor)->key()) + std::to_string(row) + " ";
        }
    }
}

TEST_F(FieldSegmentTest, walks_values_in_order) {
    make(type_of(FieldKind::keyword), {R"("b")", R"(["c","a"])", R"("d")", "1"});
    for (const FieldSource* source : {static_cast<const FieldSource*>(segment_.get()),
                                      static_cast<const FieldSource*>(view_.get())}) {
        EXPECT_EQ(walk(*source, false), "a1 b0 c1 d2 ");
        EXPECT_EQ(walk(*source, true), "d2 c1 b0 a1 ");
        EXPECT_EQ(walk(*source, false, "b"), "b0 c1 d2 ");
        EXPECT_EQ(walk(*source, true, "b"), "b0 a1 ");
        EXPECT_EQ(walk(*source, false, "bb"), "c1 d2 ");
        EXPECT_EQ(walk(*source, true, "bb"), "b0 a1 ");
        EXPECT_EQ(walk(*source, false, "z"), "");
        EXPECT_EQ(walk(*source, true, ""), "");
    }
}

TEST_F(FieldSegmentTest, counts_values) {
    make(type_of(FieldKind::keyword), {R"("b")", R"(["b","a"])", R"("b")", "1", R"("c")"});
    const auto count = [](const FieldSource& source, const EntryTest& test) {
        std::string out;
        const base::Status counted = source.count_values(test, [&](auto key, uint64_t n) {
            out += std::string(key) + std::to_string(n) + " ";
            return base::Status();
        });
        EXPECT_TRUE(counted.ok());
        return out;
    };
    const EntryTest first_rows = [](uint32_t row, VersionInterval) { return row < 2; };
    for (const FieldSource* source : {static_cast<const FieldSource*>(segment_.get()),
                                      static_cast<const FieldSource*>(view_.get())}) {
        EXPECT_EQ(count(*source, {}), "a1 b3 c1 ");
        EXPECT_EQ(count(*source, first_rows), "a1 b2 ");
    }
}

TEST_F(FieldSegmentTest, holds_nothing) {
    make(type_of(FieldKind::keyword), {});
    EXPECT_EQ(find(prefix_range("")), Rows{});
    EXPECT_EQ(find(RowFact{}), Rows{});
    EXPECT_EQ(find(KeySet::of({"a"}, true)), Rows{});
    EXPECT_EQ(walk(*segment_, true), "");
}

TEST_F(FieldSegmentTest, narrows_searches_by_fences) {
    std::vector<std::string> fields;
    for (int i = 0; i < 5000; ++i)
        fields.push_back("\"key " + std::to_string(i * 7919 % 5000) + "\"");
    // This key exceeds the maximum length of a fence.
    fields.push_back("\"key " + std::string(100000, '5') + "\"");
    make(type_of(FieldKind::keyword), fields);
    EXPECT_GT(segment_->header().fences, 50u);
    for (int i = 0; i < 5000; i += 37) {
        EXPECT_EQ(find(KeySet::of({"key " + std::to_string(i * 7919 % 5000)})),
                  Rows{static_cast<uint32_t>(i)});
    }
    EXPECT_EQ(find(prefix_range("key " + std::string(9, '5'))), Rows{5000});
    EXPECT_LT(segment_->section().heap_bytes(), 16384u);
}

// Long keys are no fences, so these searches begin with all keys.
TEST_F(FieldSegmentTest, finds_the_place_of_any_key_among_keys_of_any_size) {
    std::mt19937 random(1);
    for (const size_t size_max : {3u, 12u, 300u, 20000u}) {
        const auto draw = [&] {
            std::string key(random() % (size_max + 1), 'a');
            for (char& each : key) each = static_cast<char>('a' + random() % 4);
            return key;
        };
        std::set<std::string> keys;
        for (size_t i = 0; i < (size_max > 1000 ? 100 : 3000); ++i) keys.insert(draw());
        std::vector<std::string> fields;
        for (const std::string& key : keys) fields.push_back('"' + key + '"');
        make(type_of(FieldKind::keyword), fields);
        std::vector<std::string> wanted(keys.begin(), keys.end());
        for (int i = 0; i < 200; ++i) wanted.push_back(draw());
        const std::vector<std::string> sorted(keys.begin(), keys.end());
        for (const std::string& key : wanted) {
            ASSERT_EQ(*segment_->section().lower_bound(key),
                      std::ranges::lower_bound(sorted, key) - sorted.begin())
                << size_max;
        }
    }
}

// A flush drops entries that fail the test and keeps only the last of the others for each row.
TEST(FieldSegment, takes_the_wanted_entries_of_a_tail) {
    const FieldType type = type_of(FieldKind::keyword);
    FieldMemorySegment memory(type);
    memory.put(0, 5, 1, values_of(R"({"f":"old"})", type));
    memory.put(1, 3, 1, values_of(R"({"f":"three"})", type));
    memory.put(2, 5, 2, values_of(R"({"f":"new"})", type));
    memory.put(3, 4, 2, values_of(R"({"f":"dead"})", type));
    FieldFiles files;
    const auto test = [](uint32_t row, VersionInterval) { return row != 4; };
    const auto segment = files.open(files.write(memory, 4, {0, 2}, test), type);
    ASSERT_NE(segment, nullptr);
    EXPECT_EQ(walk(*segment, false), "new5 three3 ");
    EXPECT_EQ(segment->interval(), (VersionInterval{0, 2}));
}

TEST(FieldMemorySegment, is_put_again_where_it_is_not_published) {
    const FieldType type = type_of(FieldKind::keyword);
    const auto memory = std::make_shared<FieldMemorySegment>(type);
    memory->put(0, 0, 1, values_of(R"({"f":"a"})", type));
    const size_t before = memory->heap_bytes(1);
    memory->put(1, 1, 2, values_of(R"({"f":"failed"})", type));
    memory->put(1, 2, 2, values_of(R"({"f":"b"})", type));
    EXPECT_EQ(walk(FieldMemoryView(memory, 2), false), "a0 b2 ");
    EXPECT_EQ(walk(FieldMemoryView(memory, 1), false), "a0 ");
    EXPECT_EQ(memory->heap_bytes(1), before);
    EXPECT_GT(memory->heap_bytes(2), before);
}

TEST(FieldMemorySegment, is_read_while_it_grows) {
    const FieldType type = type_of(FieldKind::keyword);
    const auto memory = std::make_shared<FieldMemorySegment>(type);
    std::atomic<uint32_t> published{0};
    std::thread reader([&] {
        for (uint32_t length = 0; length < 5000;) {
            length = published.load(std::memory_order_acquire);
            const FieldMemoryView view(memory, length);
            EXPECT_EQ(rows_of(view, KeySet::of({"x"})).size(), (length + 2) / 3);
        }
    });
    const FieldValues with = values_of(R"({"f":["x","y"]})", type);
    const FieldValues without = values_of(R"({"f":"y"})", type);
    for (uint32_t i = 0; i < 5000; ++i) {
        memory->put(i, i, i + 1, i % 3 == 0 ? with : without);
        published.store(i + 1, std::memory_order_release);
    }
    reader.join();
}

TEST(FieldSegment, is_refused_when_it_is_another_one) {
    FieldFiles files;
    const FieldType type = type_of(FieldKind::keyword);
    const auto section = files.write(*make_segment(type, {R"("a")"}), 1, {0, 1});
    const auto opens = [&](FieldLocation location, const FieldType& as) {
        const auto segment = FieldSegment::open(section.blob, location, as, 1);
        return segment.ok() ? base::Code::ok : segment.status().code();
    };
    EXPECT_EQ(opens(section.location, type), base::Code::ok);
    EXPECT_EQ(opens(section.location, type_of(FieldKind::text)), base::Code::corrupt);
    EXPECT_EQ(opens({0, section.location.length}, type), base::Code::corrupt);
    EXPECT_EQ(opens({section.location.offset, section.location.length - 1}, type),
              base::Code::corrupt);
    EXPECT_EQ(opens({section.location.offset, section.location.length + 1}, type),
              base::Code::corrupt);
    EXPECT_EQ(opens({UINT64_MAX, 1}, type), base::Code::corrupt);
}

}  // namespace
}  // namespace grape::index::field
