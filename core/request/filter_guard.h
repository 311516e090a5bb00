// The guard for the filters of writes, which the decoders of all APIs call. An empty list or a
// missing value in a program's variables would otherwise change all points.
// docs/filters-reference.md has the rules. Thread-safe: pure functions.
#pragma once

#include <functional>

#include "core/base/json.h"
#include "core/query/filter.h"
#include "core/request/field_path.h"

namespace grape::request {

// Refuses a filter that has lost its restriction. `filter` was decoded from `json`, which alone
// tells an empty clause from a missing one.
base::Status guard_filter(const base::JsonValue& json, const query::Filter& filter,
                          const FieldPath& at);

// A condition that contains no other one.
struct Leaf {
    const query::Condition& condition;
    std::string_view prefix;  // of its key, such as "parts[]." in a nested filter
    bool is_negated = false;
};
// Calls `lets_all_pass` for each leaf that has values. Returns whether the filter matches all
// points if the leaves for which that is true do not restrict it.
bool matches_all_if(const query::Filter& filter,
                    const std::function<bool(const Leaf&)>& lets_all_pass);

}  // namespace grape::request
