// The guard for filters that select the points of a write. An empty list or a missing value in a
// program's variables would otherwise change all points. docs/filters.md has the rules.
// Thread-safe: a pure function.
#pragma once

#include "core/base/json.h"
#include "core/request/field_path.h"

namespace grape::request {

// Refuses a filter that has a part without a value, or that matches all points and is not {}. It
// looks at the JSON, because decoding drops empty parts.
base::Status guard_filter(const base::JsonValue& filter, const FieldPath& at);

}  // namespace grape::request
