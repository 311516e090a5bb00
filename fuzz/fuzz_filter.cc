// Decodes arbitrary bytes as a filter in JSON. Invalid input must return a Status with a message. A
// valid filter is evaluated on random rows, and the result must equal a scan of all payloads. The
// lower and upper bounds that the payload indexes give must enclose that result.
#include <array>
#include <memory>
#include <string_view>

#include "core/query/row_sets.h"
#include "core/request/decode/json_filter.h"
#include "fuzz/target.h"
#include "tests/unit/core/query/plain_matches.h"
#include "tests/unit/core/query/random_rows.h"

namespace {

using grape::base::Result;
using grape::index::field::RowBitset;
using grape::query::Filter;
using grape::query::PlainShard;
using grape::request::FilterPtr;

constexpr std::array<unsigned, 3> kIndexed = {0, 100, 50};  // percentage of fields with an index
constexpr size_t kSets = 4 * kIndexed.size();

const PlainShard& rows_of(size_t number) {
    static std::array<std::unique_ptr<PlainShard>, kSets> sets;
    std::unique_ptr<PlainShard>& rows = sets[number];
    if (rows == nullptr) {
        grape::query::RandomPayloads random(number + 1);
        rows = std::make_unique<PlainShard>();
        grape::query::fill(*rows, random, kIndexed[number % kIndexed.size()]);
    }
    return *rows;
}

Result<FilterPtr> read_json(std::string_view text) {
    const auto tree = grape::base::parse_json(text);
    if (!tree.ok()) return tree.status();
    grape::request::decode::Context context;
    return grape::request::decode::read_filter(*tree, grape::request::FieldPath(), context);
}

void check_rows(const Filter& filter, const PlainShard& rows) {
    const auto matches = grape::query::plain_matches(filter, rows);
    fuzz_check(matches.ok());
    const RowBitset& wanted = *matches;
    const auto sets = grape::query::find_rows(filter, rows);
    fuzz_check(sets.ok());
    fuzz_check(grape::query::is_subset(sets->surely(), wanted));
    fuzz_check(grape::query::is_subset(wanted, sets->possible));
    const auto found = grape::query::RowFilter::make(filter, rows);
    fuzz_check(found.ok());
    fuzz_check((*found)->settle().ok());
    fuzz_check(grape::query::is_subset((*found)->possible(), wanted));
    fuzz_check(grape::query::is_subset(wanted, (*found)->possible()));
}

}  // namespace

GRAPE_FUZZ_TARGET(filter)(const uint8_t* data, size_t size) {
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    const auto filter = read_json(bytes);
    if (!filter.ok()) {
        fuzz_check(!filter.status().message().empty());
        fuzz_check(filter.status().code() != grape::base::Code::internal);
        return 0;
    }
    if (*filter == nullptr) return 0;
    const size_t first = size * kIndexed.size() % kSets;
    for (size_t i = 0; i < kIndexed.size(); ++i) check_rows(**filter, rows_of(first + i));
    return 0;
}
