// Reads filters from JSON, in the form of Qdrant's REST API. Thread-safe: pure functions; a Context
// belongs to one request.
#pragma once

#include "core/request/decode/message_type.h"
#include "core/request/filter_rules.h"

namespace grape::request::decode {

base::Result<FilterPtr> read_filter(const base::JsonValue& value, const FieldPath& at,
                                    Context& context);

// Conditions outside of a filter, as in formulas. is_condition() returns whether an object has a
// member that only conditions have. read_condition() returns a filter with that one condition;
// `budget` limits all conditions of a request together.
bool is_condition(const base::JsonValue& value);
base::Result<FilterPtr> read_condition(const base::JsonValue& value, const FieldPath& at,
                                       Context& context, FilterBudget& budget);
// Parses a filter that is passed as a string of its own. Unless that is JSON or begins like an
// object, it is the text form.
base::Result<base::JsonValue> parse_filter(std::string_view text);

}  // namespace grape::request::decode
