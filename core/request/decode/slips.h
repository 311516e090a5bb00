// Recognises names that were probably meant to be others. Qdrant's API ignores unknown members, but
// ignoring a slip would widen a request or drop data. Thread-safe: pure functions.
#pragma once

#include <span>
#include <string_view>

#include "core/base/json.h"
#include "core/request/field_path.h"

namespace grape::request::decode {

// Whether the names differ at most in case, in punctuation and by one typing error.
bool are_similar_names(std::string_view typed, std::string_view known);
// Whether an unknown member with this name probably contains a filter.
bool means_filter(std::string_view name);

// Refuses the unknown member `name` of the object at `at` if it is a slip. `known` has the members
// that the object can have.
base::Status refuse_slip(std::string_view name, std::span<const std::string_view> known,
                         const FieldPath& at);
// Does the same for all members of an object.
base::Status refuse_slips(const base::JsonValue& object, std::span<const std::string_view> known,
                          const FieldPath& at);

}  // namespace grape::request::decode
