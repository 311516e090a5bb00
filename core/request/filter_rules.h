// Checks of filters, for the decoder in decode/json_filter.h. `field` is the path of the checked
// value in error messages, such as "filter.must[2].range". Thread-safe: pure functions; a
// FilterBudget belongs to one filter.
#pragma once

#include <span>
#include <string_view>

#include "core/base/limits.h"
#include "core/base/result.h"
#include "core/request/messages.h"

namespace grape::request {

// How much a filter may still contain, and the position of the reader in it.
struct FilterBudget {
    uint64_t conditions_left = base::limits::filter_conditions_max;
    uint64_t values_left = base::limits::filter_values_max;
    size_t depth = 0;  // number of filters around the current one
    // Inside a nested filter, which checks elements of an array.
    bool in_nested = false;
    bool is_for_qdrant = false;  // Qdrant's API has other rules for the bounds of ranges
};

base::Status take_conditions(FilterBudget& budget, uint64_t count, std::string_view field);
base::Status take_values(FilterBudget& budget, uint64_t count, std::string_view field);
base::Status check_text_with_typos(std::string_view text, std::string_view field);
base::Status check_depth(const FilterBudget& budget, std::string_view field);
// Refuses has_id, has_vector and slice in nested filters: array elements have no id or vectors.
base::Status check_not_nested(const FilterBudget& budget, std::string_view field);

base::Status check_geo_point(const index::field::GeoPoint& point, std::string_view field);
base::Status check_radius(double radius_m, std::string_view field);
// Checks a ring of a polygon: at least 4 points, the last equal to the first. Longitudes may be up
// to 360, so that a polygon can cross the antimeridian.
base::Status check_ring(std::span<const index::field::GeoPoint> ring, std::string_view field);
base::Status check_slice(const query::Slice& slice, std::string_view field);
// Returns microseconds since 1970.
base::Result<int64_t> parse_moment(std::string_view text, std::string_view field);
void finish_ids(query::HasId& condition);  // sorts the ids and removes duplicates

// The checks in one condition on a field. join_checks() uses only the first of values_count,
// is_empty and is_null that is set. If none is set, one of `others` must match.
struct FieldChecks {
    payload::JsonPath key;
    std::optional<query::ValuesCount> values_count;
    std::optional<bool> is_empty, is_null;
    std::vector<query::Condition> others;
};
base::Result<query::Condition> join_checks(FieldChecks checks, std::string_view field);

}  // namespace grape::request
