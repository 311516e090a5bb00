// FieldCheck: a compiled condition on one payload field.
// Immutable and thread-safe.
#pragma once

#include <functional>

#include "core/payload/payload_values.h"
#include "core/query/payload_check.h"

namespace grape::query {

// `object` is a payload, or an array element inside a nested filter.
using FieldCheck = std::function<bool(payload::PayloadView object)>;

// `text` is the text index of the field, if it has one.
FieldCheck compile(const FieldCondition& condition, const std::optional<TextField>& text);
FieldCheck compile(const IsEmpty& condition);
FieldCheck compile(const IsNull& condition);

}  // namespace grape::query
