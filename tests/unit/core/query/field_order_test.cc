// Rows sorted by a payload field and counts of its values, compared with reading all payloads.
#include "core/query/field_order.h"

#include <algorithm>
#include <random>
#include <set>

#include "core/query/facet/facet.h"
#include "core/request/decode/json_filter.h"
#include "tests/unit/core/query/plain_shard.h"
#include "tests/unit/core/query/random_filters.h"

namespace grape::query {
namespace {

using index::field::FieldKind;

// Pairs of value and row, sorted by value and then by point id.
using Entries = std::vector<std::pair<int64_t, uint32_t>>;

// Returns the integers at "n": the value itself or the elements of an array.
std::set<int64_t> integers_of(const PlainShard& rows, uint32_t row) {
    const base::JsonValue tree =
        payload::decode_payload(payload::PayloadView(rows.row(row).payload));
    std::set<int64_t> out;
    const base::JsonValue* at = tree.find("n");
    if (at == nullptr) return out;
    const auto add = [&out](const base::JsonValue& value) {
        const auto whole = static_cast<int64_t>(value.as_real());
        if (value.is_number() && static_cast<double>(whole) == value.as_real()) out.insert(whole);
    };
    add(*at);
    for (const base::JsonValue& each : at->items()) add(each);
    return out;
}

Entries entries_of(const PlainShard& rows, const RowFilter* filter, bool descending) {
    std::vector<std::tuple<int64_t, payload::PointId, uint32_t>> all;
    for (uint32_t row = 0; row < rows.high(); ++row) {
        if (!rows.alive(row) || (filter != nullptr && !filter->may_match(row))) continue;
        for (const int64_t value : integers_of(rows, row)) {
            all.emplace_back(descending ? -value : value, rows.id(row), row);
        }
    }
    std::sort(all.begin(), all.end());
    Entries out;
    for (const auto& [value, id, row] : all) out.emplace_back(descending ? -value : value, row);
    return out;
}

class Ordered {
  public:
    explicit Ordered(uint64_t seed) : random(seed) {
        if (random.chance(40)) add();
        change(60);
        if (indexed && random.chance(60)) rows.seal("n", random.chance(50));
        change(20);
        if (!indexed) add();
        change(20);
        if (random.chance(50)) rows.seal("n", random.chance(50));
        change(10);
        if (random.chance(25)) rows.forget_after(rows.commit() - random.below(8));
        rows.publish();
    }
    FieldRows field(RowFilter* filter = nullptr) const {
        return {rows, path, *rows.field(path), filter};
    }

    RandomFilters random;
    PlainShard rows;
    const payload::JsonPath path = index::field::path_of("n");
    bool indexed = false;

  private:
    void add() {
        rows.add_index("n", index::field::type_of(FieldKind::integer));
        indexed = true;
    }
    void change(int count) {
        for (int i = 0; i < count; ++i) {
            const auto row = static_cast<uint32_t>(random.below(40));
            if (rows.alive(row) && random.chance(20)) {
                rows.remove(row);
            } else {
                // Ids sort in the opposite order of rows.
                rows.put(row, payload::PointId::number(1000 - row * 7), random.payload());
            }
        }
    }
};

Entries visited(const FieldRows& of, bool descending, std::optional<std::string> from = {}) {
    Entries out;
    const base::Status done = visit_in_order(
        of, descending, std::move(from),
        [&out](uint32_t row, std::string_view key) -> base::Result<bool> {
            out.emplace_back(std::get<int64_t>(index::field::number_of_key(key)), row);
            return true;
        });
    EXPECT_TRUE(done.ok()) << done.to_string();
    return out;
}

TEST(FieldOrder, visits_each_value_of_each_row_once_and_in_order) {
    for (uint64_t seed = 1; seed <= 150; ++seed) {
        SCOPED_TRACE(seed);
        Ordered of(seed);
        for (const bool descending : {false, true}) {
            const Entries wanted = entries_of(of.rows, nullptr, descending);
            ASSERT_EQ(visited(of.field(), descending), wanted);
            const auto from = static_cast<int64_t>(of.random.below(9)) - 3;
            Entries rest;
            for (const auto& each : wanted) {
                if (descending ? each.first <= from : each.first >= from) rest.push_back(each);
            }
            ASSERT_EQ(visited(of.field(), descending, index::field::number_key(from)), rest)
                << from;
        }
    }
}

TEST(FieldOrder, leaves_out_what_the_filter_does_not_let_through) {
    for (uint64_t seed = 1; seed <= 60; ++seed) {
        SCOPED_TRACE(seed);
        Ordered of(seed);
        const auto tree = base::parse_json(of.random.filter(1));
        request::decode::Context context;
        const auto filter = request::decode::read_filter(*tree, request::FieldPath(), context);
        ASSERT_TRUE(filter.ok());
        auto made = RowFilter::make(**filter, of.rows);
        ASSERT_TRUE(made.ok());
        ASSERT_TRUE((*made)->settle().ok());
        const Entries wanted = entries_of(of.rows, made->get(), false);
        ASSERT_EQ(visited(of.field(made->get()), false), wanted);
        std::map<int64_t, uint64_t> counted;
        for (const auto& [value, row] : wanted) ++counted[value];
        const FieldRows field = of.field();
        auto facet =
            query::facet::count_facet(of.rows, field.path, &field.field, (*made)->possible());
        auto plain = query::facet::count_facet(of.rows, field.path, nullptr, (*made)->possible());
        ASSERT_TRUE(facet.ok() && plain.ok());
        const auto counts = std::move(facet->counts).sorted();
        ASSERT_EQ(counts, std::move(plain->counts).sorted());
        std::map<int64_t, uint64_t> found;
        for (const auto& [value, count] : counts) {
            if (const auto* number = std::get_if<int64_t>(&value)) found[*number] = count;
        }
        ASSERT_EQ(found, counted);
        ASSERT_TRUE(std::is_sorted(counts.begin(), counts.end()));
    }
}

TEST(FieldOrder, ends_when_the_visitor_has_enough) {
    Ordered of(3);
    size_t seen = 0;
    const base::Status done = visit_in_order(
        of.field(), false, std::nullopt,
        [&seen](uint32_t, std::string_view) -> base::Result<bool> { return ++seen < 3; });
    EXPECT_TRUE(done.ok());
    EXPECT_EQ(seen, 3u);
}

TEST(FieldOrder, reads_only_payloads_that_the_index_does_not_cover) {
    PlainShard rows;
    rows.put(0, payload::PointId::number(5), R"({"n":3})");
    rows.put(1, payload::PointId::number(6), R"({"n":[1,3,3]})");
    rows.add_index("n", index::field::type_of(FieldKind::integer));
    rows.put(2, payload::PointId::number(4), R"({"n":3})");
    rows.publish();
    const payload::JsonPath path = index::field::path_of("n");
    const FieldRows of{rows, path, *rows.field(path), nullptr};
    EXPECT_EQ(visited(of, false), (Entries{{1, 1}, {3, 2}, {3, 0}, {3, 1}}));
    EXPECT_EQ(rows.reads, 2u);
    EXPECT_EQ(count_rows_with_values(of).value(), 3u);
    rows.seal("n", false);
    rows.publish();
    rows.reads = 0;
    const FieldRows covered{rows, path, *rows.field(path), nullptr};
    EXPECT_EQ(visited(covered, true), (Entries{{3, 2}, {3, 0}, {3, 1}, {1, 1}}));
    EXPECT_EQ(count_rows_with_values(covered).value(), 3u);
    EXPECT_EQ(rows.reads, 0u);
}

TEST(FieldOrder, counts_of_rows_use_cached_answers_and_follow_changes) {
    index::field::BitsetCache cache(1 << 20);
    PlainShard rows;
    rows.cache = &cache;
    rows.add_index("n", index::field::type_of(FieldKind::integer));
    const payload::JsonPath path = index::field::path_of("n");
    std::mt19937 random(1);
    std::set<uint32_t> with_value;
    for (int step = 1; step <= 1000; ++step) {
        const auto row = static_cast<uint32_t>(random() % 200);
        const auto kind = random() % 4;
        rows.put(row, payload::PointId::number(row), kind == 0 ? R"({"n":[]})" : R"({"n":[1,2]})");
        if (kind == 1) rows.remove(row);
        with_value.erase(row);
        if (kind > 1) with_value.insert(row);
        if (step % 300 == 0) rows.seal("n", true);
        rows.publish();
        ASSERT_EQ(count_rows_with_values({rows, path, *rows.field(path)}).value(),
                  with_value.size());
    }
    EXPECT_GT(cache.bytes(), 0u);
}

TEST(FieldOrder, a_payload_that_cannot_be_read_is_an_error) {
    PlainShard rows;
    rows.put(0, payload::PointId::number(5), R"({"n":3})");
    rows.add_index("n", index::field::type_of(FieldKind::integer));
    rows.publish();
    rows.failure = base::Status::make_corrupt("damaged");
    const payload::JsonPath path = index::field::path_of("n");
    const FieldRows of{rows, path, *rows.field(path), nullptr};
    EXPECT_EQ(query::facet::count_facet(rows, path, &of.field, rows.live_rows()).status().code(),
              base::Code::corrupt);
}

}  // namespace
}  // namespace grape::query
