// Small functions that build and change JSON trees. Thread-safe: pure functions.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "core/base/json.h"

namespace grape::rest {

// Returns the member, or nullptr if it is missing or null.
base::JsonValue* find_value(base::JsonValue& object, std::string_view name);
// Sets a member of an object, or replaces the one with this name.
void set_member(base::JsonValue& object, std::string_view name, base::JsonValue value);
// Removes and returns a member. A missing member is null.
base::JsonValue take(base::JsonValue& object, std::string_view name);

base::JsonValue object_of(std::initializer_list<base::JsonValue::Member> members);
base::JsonValue array_of(std::initializer_list<base::JsonValue> items);
// Parses JSON that Grape has written, which is therefore valid.
base::JsonValue tree_of(std::string_view json);
// Returns {"result": ..., "status": "ok", "time": ...}.
std::string success_body(const base::JsonValue& result, double time_s);

}  // namespace grape::rest
