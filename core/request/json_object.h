// Readers of simple JSON values, and checks of objects that have no description in
// decode/message_type.h, such as the conditions of filters. Errors start with the path of the
// value. A member that is null counts as missing, as in Qdrant. Thread-safe: pure functions.
#pragma once

#include <initializer_list>
#include <limits>
#include <string>
#include <string_view>

#include "core/base/json.h"
#include "core/base/result.h"
#include "core/request/field_path.h"

namespace grape::request {

using Names = std::initializer_list<std::string_view>;

// Returns an error unless the value is an object with only the `allowed` members. A member in
// `not_supported` is refused as unsupported, unless it is null, false, {} or [].
base::Status check_members(const base::JsonValue& object, const FieldPath& at, Names allowed,
                           Names not_supported = {});
// Returns null if the member is missing or null.
const base::JsonValue* find_member(const base::JsonValue& object, std::string_view name);
base::Result<const base::JsonValue*> require_member(const base::JsonValue& object,
                                                    std::string_view name, const FieldPath& at);
// Whether a member that Grape does not support can be accepted: null, {} and [] ask for nothing.
bool asks_for_nothing(const base::JsonValue& value);

// Whether `vectors` of a collection describes one unnamed vector. Otherwise it maps names to
// descriptions; a vector can have the name "size".
bool is_unnamed_vector(const base::JsonValue& vectors);

base::Status expect_kind(const base::JsonValue& value, base::JsonKind kind, const FieldPath& at);
// Returns the error "expected `wanted`, got ...".
base::Status wrong_kind(const base::JsonValue& value, std::string_view wanted, const FieldPath& at);
base::Status unsupported(const FieldPath& at, std::string_view what = "");
// Returns a name from the request in quotes, shortened if it is long.
std::string quoted(std::string_view name);

base::Result<bool> read_bool(const base::JsonValue& value, const FieldPath& at);
// Returns Code::limit if the value is greater than `max`.
base::Result<uint64_t> read_integer(const base::JsonValue& value, const FieldPath& at,
                                    uint64_t min = 0, uint64_t max = UINT64_MAX);
base::Result<double> read_number(const base::JsonValue& value, const FieldPath& at);
base::Result<std::string> read_string(const base::JsonValue& value, const FieldPath& at);
// Returns the index of the value in `words`.
base::Result<size_t> read_word(const base::JsonValue& value, const FieldPath& at, Names words);

// Returns read(member, its path, arguments...), or an error if the member is missing.
template <typename Read, typename... Arguments>
auto read_required(const base::JsonValue& object, std::string_view name, const FieldPath& at,
                   const Read& read, Arguments&&... arguments)
    -> decltype(read(object, at, arguments...)) {
    GRAPE_ASSIGN(const base::JsonValue* value, require_member(object, name, at));
    return read(*value, FieldPath(at, name), arguments...);
}
// Sets `out` to the value of read(member, its path, arguments...), unless the member is missing.
template <typename Out, typename Read, typename... Arguments>
base::Status read_optional(const base::JsonValue& object, std::string_view name,
                           const FieldPath& at, Out& out, const Read& read,
                           Arguments&&... arguments) {
    const base::JsonValue* value = find_member(object, name);
    if (value == nullptr) return {};
    GRAPE_ASSIGN(out, read(*value, FieldPath(at, name), arguments...));
    return {};
}

}  // namespace grape::request
