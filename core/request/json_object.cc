#include "core/request/json_object.h"

#include <algorithm>

#include "core/request/validate.h"

namespace grape::request {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;

namespace {

constexpr size_t kQuotedBytesMax = 64;

// Returns the value of a number, and the kind of any other value.
std::string describe(const JsonValue& value) {
    if (!value.is_number()) return std::string(value.kind_name());
    std::string out;
    base::JsonWriter(out).value(value);
    return out;
}

std::string list_of(Names names) {
    std::string out;
    for (const std::string_view name : names) {
        base::cat_append(out, base::cat(out.empty() ? "" : ", ", name));
    }
    return out;
}

}  // namespace

std::string quoted(std::string_view name) {
    if (name.size() <= kQuotedBytesMax) return base::cat('"', name, '"');
    size_t size = kQuotedBytesMax;
    while (size > 0 && (name[size] & 0xC0) == 0x80) --size;  // do not split a character
    return base::cat('"', name.substr(0, size), "...\"");
}

bool asks_for_nothing(const JsonValue& value) {
    if (value.is(JsonKind::boolean)) return !value.as_bool();
    return value.is(JsonKind::null) || (value.is(JsonKind::object) && value.members().empty()) ||
           (value.is(JsonKind::array) && value.items().empty());
}

bool is_unnamed_vector(const JsonValue& vectors) {
    const JsonValue* size = vectors.find("size");
    const JsonValue* distance = vectors.find("distance");
    return (size != nullptr && !size->is(JsonKind::object)) ||
           (distance != nullptr && !distance->is(JsonKind::object));
}

Status check_members(const JsonValue& object, const FieldPath& at, Names allowed,
                     Names not_supported) {
    GRAPE_TRY(expect_kind(object, JsonKind::object, at));
    for (const auto& [name, value] : object.members()) {
        if (std::find(allowed.begin(), allowed.end(), name) != allowed.end()) continue;
        if (std::find(not_supported.begin(), not_supported.end(), name) != not_supported.end()) {
            if (asks_for_nothing(value)) continue;
            return unsupported(FieldPath(at, name));
        }
        return Status::make_invalid(
                   at.say("unknown member ", quoted(name), "; allowed: ", list_of(allowed)))
            .because(base::Reason::unknown_member);
    }
    return {};
}

const JsonValue* find_member(const JsonValue& object, std::string_view name) {
    const JsonValue* found = object.find(name);
    return found == nullptr || found->is(JsonKind::null) ? nullptr : found;
}

Result<const JsonValue*> require_member(const JsonValue& object, std::string_view name,
                                        const FieldPath& at) {
    const JsonValue* found = find_member(object, name);
    if (found == nullptr) return FieldPath(at, name).missing();
    return found;
}

Status wrong_kind(const JsonValue& value, std::string_view wanted, const FieldPath& at) {
    return Status::make_invalid(at.say("expected ", wanted, ", got ", describe(value)))
        .because(base::Reason::wrong_type);
}

Status expect_kind(const JsonValue& value, JsonKind kind, const FieldPath& at) {
    if (value.is(kind)) return {};
    const std::string_view wanted = kind == JsonKind::object   ? "an object"
                                    : kind == JsonKind::array  ? "an array"
                                    : kind == JsonKind::string ? "a string"
                                                               : "a boolean";
    return wrong_kind(value, wanted, at);
}

Status unsupported(const FieldPath& at, std::string_view what) {
    return Status::make_unsupported(at.say(what, what.empty() ? "" : ": ", "not supported"));
}

Result<bool> read_bool(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(expect_kind(value, JsonKind::boolean, at));
    return value.as_bool();
}

Result<uint64_t> read_integer(const JsonValue& value, const FieldPath& at, uint64_t min,
                              uint64_t max) {
    const bool fits = value.is(JsonKind::unsigned_integer) ||
                      (value.is(JsonKind::integer) && value.as_integer() >= 0);
    if (fits) {
        GRAPE_TRY(check_range(value.as_unsigned(), min, max, at));
        return value.as_unsigned();
    }
    if (!value.is_number()) return wrong_kind(value, "an integer", at);
    return wrong_kind(value,
                      max == UINT64_MAX ? base::cat("an integer of at least ", min)
                                        : base::cat("an integer from ", min, " to ", max),
                      at);
}

Result<double> read_number(const JsonValue& value, const FieldPath& at) {
    if (!value.is_number()) return wrong_kind(value, "a number", at);
    return value.as_real();
}

Result<std::string> read_string(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(expect_kind(value, JsonKind::string, at));
    return value.as_string();
}

Result<size_t> read_word(const JsonValue& value, const FieldPath& at, Names words) {
    GRAPE_TRY(expect_kind(value, JsonKind::string, at));
    const auto* found = std::find(words.begin(), words.end(), value.as_string());
    if (found != words.end()) return static_cast<size_t>(found - words.begin());
    return Status::make_invalid(
        at.say("expected one of ", list_of(words), "; got ", quoted(value.as_string())));
}

}  // namespace grape::request
