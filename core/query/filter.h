// Filter: selects points by payload, id and vectors, with the grammar of Qdrant. All request
// formats are decoded to it, and docs/filters.md explains the conditions.
// Invariants: the decoder has checked that numbers are finite, polygons are closed and lists are
// within their limits.
// Not thread-safe: plain values.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/macros/large_variant.h"
#include "core/index/field/geo.h"
#include "core/payload/number.h"
#include "core/payload/payload.h"
#include "core/payload/point_id.h"

namespace grape::query {

struct Filter;

// A value for `match`, of a facet or of a group. It is a uint64_t only if it does not fit int64_t.
// scalars.h says which values are equal.
using MatchScalar = std::variant<bool, int64_t, std::string, uint64_t>;

struct MatchValue {
    MatchScalar value;
};
// Matches if at least one value of the field is in the list, which may mix strings and integers. An
// empty list matches nothing.
struct MatchAny {
    std::vector<MatchScalar> values;
    static constexpr size_t first_late = 1;  // see net/cluster/codec.h
    // Times in the list also match their other spellings. Groups, and the entries that version 0.5
    // has written to the log of a cluster, compare them as strings.
    bool compares_times = false;
};
// Matches if at least one value of the field is neither null nor in the list. The array [1, 2]
// therefore matches if only 1 is in the list.
struct MatchExcept {
    std::vector<MatchScalar> values;
    static constexpr size_t first_late = 1;
    bool compares_times = false;  // as in MatchAny
};
struct MatchText {
    enum class Kind : uint8_t { text, text_any, phrase, prefix, substring } kind = Kind::text;
    std::string text;
    static constexpr size_t first_late = 2;
    bool typos = false;  // only for text and text_any
    // For text, text_any and phrase without a text index. The entries that version 0.5 has written
    // to the log of a cluster compare substrings instead.
    bool compares_words = false;
};
// Matches strings without regard to case, or by wildcards. It is no MatchValue, so that code which
// relies on exact values, as for tenants, cannot overlook the difference.
struct MatchPattern {
    enum class Kind : uint8_t { any, prefix, substring, wildcard } kind = Kind::any;
    std::vector<std::string> texts;  // exactly one, except for `any`
    bool ignores_case = false;       // true, except possibly for `wildcard`
};
struct Range {
    std::optional<payload::Number> lt, gt, lte, gte;
};
struct DatetimeRange {
    std::optional<int64_t> lt, gt, lte, gte;  // microseconds since 1970, UTC
};
struct ValuesCount {
    std::optional<uint64_t> lt, gt, lte, gte;
};

// One check of one field. If a request has several checks in one condition, such as `match` and
// `range`, the decoder creates a FieldCondition for each and combines them with `should`: at least
// one must be true. If values_count, is_empty or is_null is present, the first of them (in this
// order) is used and all other checks are ignored.
struct FieldCondition {
    payload::JsonPath key;
    std::variant<MatchValue, MatchAny, MatchExcept, MatchText, Range, DatetimeRange,
                 index::field::GeoBox, index::field::GeoRadius, index::field::GeoPolygon,
                 ValuesCount, MatchPattern>
        check;
};
struct IsEmpty {
    payload::JsonPath key;
    bool wanted = true;  // false: the field must not be empty
};
struct IsNull {
    payload::JsonPath key;
    bool wanted = true;
};
struct HasId {
    std::vector<payload::PointId> ids;  // sorted, without duplicates
};
struct HasVector {
    std::string name;
};
// Matches if a single element of the array at `key` meets the whole filter.
struct Nested {
    payload::JsonPath key;
    std::shared_ptr<const Filter> filter;  // without HasId and HasVector
};
// Divides all points into `total` slices by a hash of their ids (SipHash-2-4), and matches the
// points of slice `index`.
struct Slice {
    uint64_t total = 1, index = 0;
};
struct SubFilter {
    std::shared_ptr<const Filter> filter;
};

struct Condition
    : std::variant<FieldCondition, IsEmpty, IsNull, HasId, HasVector, Nested, Slice, SubFilter> {
    GRAPE_DECLARE_VARIANT(Condition);
};

struct MinShould {
    std::vector<Condition> conditions;
    uint64_t min_count = 1;
};

// Matches if all of `must`, at least one of `should`, none of `must_not` and at least min_count of
// `min_should` are true. Parts that are missing or empty are ignored.
struct Filter {
    std::vector<Condition> must, should, must_not;
    std::optional<MinShould> min_should;
    bool empty() const {
        return must.empty() && should.empty() && must_not.empty() && !min_should.has_value();
    }
};

// Returns nothing to keep the condition.
using Replacement = std::function<std::optional<Condition>(const Condition&)>;

// Copies the filter with conditions replaced. Looks into sub-filters, but not into Nested. Returns
// null if no condition was replaced.
std::shared_ptr<const Filter> replace_conditions(const Filter& filter,
                                                 const Replacement& replacement);

}  // namespace grape::query
