#include "core/request/filter_guard.h"

#include <algorithm>
#include <span>

#include "core/request/json_object.h"

namespace grape::request {

using base::JsonKind;
using base::JsonValue;
using base::Status;

namespace {

std::span<const JsonValue> conditions_of(const JsonValue* clause) {
    if (clause == nullptr) return {};
    return clause->is(JsonKind::array) ? std::span(clause->items()) : std::span(clause, 1);
}

// Evaluates a filter as if each condition had the result `assumed`, and the opposite in `must_not`.
// If that is true although `assumed` is false, the filter matches all points.
bool matches_if(const JsonValue& part, bool assumed) {
    const auto is_clause = [](const JsonValue::Member& member) {
        const std::string& name = member.first;
        return name == "must" || name == "should" || name == "must_not" || name == "min_should";
    };
    if (!part.is(JsonKind::object) || !std::ranges::all_of(part.members(), is_clause))
        return assumed;
    const auto count = [](const JsonValue* clause, bool result) {
        const auto holds = [result](const JsonValue& each) { return matches_if(each, result); };
        return static_cast<uint64_t>(std::ranges::count_if(conditions_of(clause), holds));
    };
    const JsonValue* const must = find_member(part, "must");
    const JsonValue* const should = find_member(part, "should");
    const JsonValue* const some = find_member(part, "min_should");
    const JsonValue* const min_count = some == nullptr ? nullptr : some->find("min_count");
    // The decoder refuses a missing count.
    const uint64_t needed =
        min_count != nullptr && min_count->is_integer() ? min_count->as_unsigned() : 1;
    return count(must, assumed) == conditions_of(must).size() &&
           count(find_member(part, "must_not"), !assumed) == 0 &&
           (should == nullptr || count(should, assumed) != 0) &&
           (some == nullptr || count(find_member(*some, "conditions"), assumed) >= needed);
}

bool lacks_value(const JsonValue& part, std::string_view name) {
    if (part.is(JsonKind::array))
        return part.items().empty() && (name == "should" || name == "conditions");
    if (!part.is(JsonKind::object)) return false;
    if (part.members().empty()) return name == "range" || name == "values_count";
    const auto is_null = [](const JsonValue::Member& member) {
        return member.second.is(JsonKind::null);
    };
    return std::ranges::all_of(part.members(), is_null) ||
           (name == "filter" && matches_if(part, false));
}

// `name` is that of the member whose value is `part`, or "".
Status refuse_missing_values(const JsonValue& part, std::string_view name, const FieldPath& at) {
    if (lacks_value(part, name)) {
        return Status::make_invalid(at.say("has no value that restricts the points"))
            .because(base::Reason::filter_without_value);
    }
    for (const auto& [key, value] : part.members())
        GRAPE_TRY(refuse_missing_values(value, key, FieldPath(at, key)));
    for (size_t i = 0; i < part.items().size(); ++i)
        GRAPE_TRY(refuse_missing_values(part.items()[i], "", FieldPath(at, i)));
    return {};
}

}  // namespace

Status guard_filter(const JsonValue& filter, const FieldPath& at) {
    GRAPE_TRY(refuse_missing_values(filter, "", at));
    if (filter.members().empty() || !matches_if(filter, false)) return {};
    return Status::make_invalid(at.say("matches all points; use {} if that is intended"))
        .because(base::Reason::filter_matches_all);
}

}  // namespace grape::request
