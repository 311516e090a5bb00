#include "core/request/decode/json_checks.h"

#include <algorithm>

#include "core/base/datetime.h"
#include "core/index/text/patterns.h"
#include "core/request/decode/text_values.h"

namespace grape::request::decode {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using query::FieldCondition;
using query::MatchScalar;

namespace {

using Check = decltype(FieldCondition::check);

// Also accepts whole numbers such as 2020.0, except -2^63: smaller integers are parsed as this
// double.
std::optional<MatchScalar> integer_in(const JsonValue& value) {
    std::optional<payload::Number> number = payload::number_in(value);
    if (value.is(JsonKind::real)) {
        number = value.as_real() > -0x1p63 ? payload::whole({value.as_real()}) : std::nullopt;
    }
    if (!number) return std::nullopt;
    if (const auto* large = std::get_if<uint64_t>(&*number)) return *large;
    return std::get<int64_t>(*number);
}

Result<payload::Number> read_bound(const JsonValue& value, const FieldPath& at) {
    if (const std::optional<payload::Number> number = payload::number_in(value)) return *number;
    return wrong_kind(value, "a number", at);
}

Result<MatchScalar> read_scalar(const JsonValue& value, const FieldPath& at) {
    if (value.is(JsonKind::string)) return MatchScalar(value.as_string());
    if (std::optional<MatchScalar> integer = integer_in(value)) return std::move(*integer);
    if (value.is(JsonKind::boolean)) return MatchScalar(value.as_bool());
    return wrong_kind(value, "a string, a 64-bit integer or a boolean", at);
}

Result<std::vector<MatchScalar>> read_scalars(const JsonValue& value, const FieldPath& at,
                                              FilterBudget& budget) {
    GRAPE_TRY(expect_kind(value, JsonKind::array, at));
    const std::vector<JsonValue>& items = value.items();
    GRAPE_TRY(take_values(budget, items.size(), at.text()));
    std::vector<MatchScalar> out;
    out.reserve(items.size());
    for (size_t i = 0; i < items.size(); ++i) {
        if (!items[i].is(JsonKind::string) && !integer_in(items[i])) {
            return wrong_kind(items[i], "a string or a 64-bit integer", FieldPath(at, i));
        }
        GRAPE_ASSIGN(MatchScalar scalar, read_scalar(items[i], FieldPath(at, i)));
        out.push_back(std::move(scalar));
    }
    return out;
}

bool is_time(const MatchScalar& value) {
    const auto* text = std::get_if<std::string>(&value);
    return text != nullptr && base::parse_instant(*text).has_value();
}

Result<Check> read_text_match(std::string_view name, const JsonValue& value, const FieldPath& at,
                              bool typos) {
    using Kind = query::MatchText::Kind;
    query::MatchText out;
    out.kind = name == "text"       ? Kind::text
               : name == "text_any" ? Kind::text_any
               : name == "phrase"   ? Kind::phrase
               : name == "prefix"   ? Kind::prefix
                                    : Kind::substring;
    GRAPE_ASSIGN(out.text, read_string(value, at));
    out.typos = typos;
    out.compares_words = !typos && out.kind != Kind::prefix && out.kind != Kind::substring;
    if (typos) GRAPE_TRY(check_text_with_typos(out.text, at.text()));
    return Check(std::move(out));
}

Result<Check> read_pattern(std::string_view name, const JsonValue& value, const FieldPath& at,
                           bool ignores_case, FilterBudget& budget) {
    using Kind = query::MatchPattern::Kind;
    query::MatchPattern out{name == "wildcard"    ? Kind::wildcard
                            : name == "prefix"    ? Kind::prefix
                            : name == "substring" ? Kind::substring
                                                  : Kind::any,
                            {},
                            ignores_case};
    if (name != "any") {
        GRAPE_ASSIGN(out.texts.emplace_back(), read_string(value, at));
    } else {
        GRAPE_TRY(expect_kind(value, JsonKind::array, at));
        GRAPE_TRY(take_values(budget, value.items().size(), at.text()));
        for (size_t i = 0; i < value.items().size(); ++i) {
            GRAPE_ASSIGN(out.texts.emplace_back(), read_string(value.items()[i], FieldPath(at, i)));
        }
    }
    if (out.kind != Kind::wildcard) return Check(std::move(out));
    const auto pattern = index::text::Wildcard::make(out.texts[0], ignores_case);
    if (!pattern.ok()) return pattern.status().within(at.text());
    return Check(std::move(out));
}

// Returns the only member of a `match` that is neither null nor an option.
Result<const JsonValue::Member*> kind_of_match(const JsonValue& value, const FieldPath& at) {
    const JsonValue::Member* only = nullptr;
    for (const JsonValue::Member& member : value.members()) {
        if (member.second.is(JsonKind::null) || member.first == "ignore_case" ||
            member.first == "typos")
            continue;
        if (only != nullptr) {
            return Status::make_invalid(
                at.say(only->first, " and ", member.first, ": give only one of them"));
        }
        only = &member;
    }
    if (only != nullptr) return only;
    return Status::make_invalid(
        at.say("one of value, any, except, text, text_any, phrase, prefix, substring, wildcard is "
               "required"));
}

Result<Check> read_match(const JsonValue& value, const FieldPath& at, FilterBudget& budget) {
    GRAPE_TRY(check_members(value, at,
                            {"value", "any", "except", "text", "text_any", "phrase", "prefix",
                             "substring", "wildcard", "ignore_case", "typos"}));
    GRAPE_ASSIGN(const JsonValue::Member* only, kind_of_match(value, at));
    const std::string& kind = only->first;
    std::optional<bool> ignores_case, typos;
    GRAPE_TRY(read_optional(value, "ignore_case", at, ignores_case, read_bool));
    GRAPE_TRY(read_optional(value, "typos", at, typos, read_bool));
    const bool has_words = kind == "text" || kind == "text_any";
    if (typos == true && !has_words)
        return Status::make_invalid(at.say("typos is allowed only with text and text_any"));
    if (ignores_case == true && (has_words || kind == "phrase" || kind == "except")) {
        return Status::make_invalid(
            at.say("ignore_case is not allowed with ", kind, "; use ",
                   kind == "except" ? "any in must_not" : "substring, or a text index"));
    }
    const FieldPath here(at, kind);
    if (ignores_case == true || kind == "wildcard")
        return read_pattern(kind, only->second, here, ignores_case == true, budget);
    if (kind == "value") {
        GRAPE_ASSIGN(MatchScalar scalar, read_scalar(only->second, here));
        if (is_time(scalar)) return Check(query::MatchAny{{std::move(scalar)}, true});
        return Check(query::MatchValue{std::move(scalar)});
    }
    if (kind == "any" || kind == "except") {
        GRAPE_ASSIGN(auto scalars, read_scalars(only->second, here, budget));
        const bool has_times = std::ranges::any_of(scalars, is_time);
        if (kind == "any") return Check(query::MatchAny{std::move(scalars), has_times});
        return Check(query::MatchExcept{std::move(scalars), has_times});
    }
    return read_text_match(kind, only->second, here, typos == true);
}

// Reads the bounds that are set, each with `read`.
template <typename Bounds, typename Read>
Result<Bounds> read_bounds(const JsonValue& value, const FieldPath& at, Read&& read) {
    Bounds out;
    for (const auto& [name, bound] :
         {std::pair{"lt", &out.lt}, {"gt", &out.gt}, {"lte", &out.lte}, {"gte", &out.gte}}) {
        GRAPE_TRY(read_optional(value, name, at, *bound, read));
    }
    return out;
}

// Whether a date begins like 2024-02-29. Qdrant refuses other bounds, such as 20240229T1230Z.
bool begins_with_year(std::string_view date) {
    const size_t end = date.find_first_not_of("0123456789 ", date.find_first_of("0123456789"));
    return end != date.npos && date[end] == '-' && date.find_first_not_of("0123456789+- ") > end;
}

Result<Check> read_range(const JsonValue& value, const FieldPath& at, const FilterBudget& budget) {
    GRAPE_TRY(check_members(value, at, {"lt", "gt", "lte", "gte"}));
    bool dates = false;
    for (const auto& [name, bound] : value.members()) dates |= bound.is(JsonKind::string);
    if (dates) {
        const auto read = [&](const JsonValue& bound, const FieldPath& here) -> Result<int64_t> {
            GRAPE_ASSIGN(const std::string text, read_string(bound, here));
            GRAPE_ASSIGN(const int64_t moment_us, parse_moment(text, here.text()));
            if (!budget.is_for_qdrant || begins_with_year(text)) return moment_us;
            return Status::make_invalid(here.say("write the date like 2024-02-29T12:30:00Z"));
        };
        GRAPE_ASSIGN(const auto range, read_bounds<query::DatetimeRange>(value, at, read));
        return Check(range);
    }
    GRAPE_ASSIGN(const auto range, read_bounds<query::Range>(value, at, read_bound));
    return Check(range);
}

Result<query::ValuesCount> read_values_count(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(check_members(value, at, {"lt", "gt", "lte", "gte"}));
    return read_bounds<query::ValuesCount>(
        value, at,
        [](const JsonValue& bound, const FieldPath& here) { return read_integer(bound, here); });
}

// {"lon": number, "lat": number}; the caller checks the range.
Result<index::field::GeoPoint> read_coordinates(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(check_members(value, at, {"lon", "lat"}));
    GRAPE_ASSIGN(const JsonValue* lon, require_member(value, "lon", at));
    GRAPE_ASSIGN(const JsonValue* lat, require_member(value, "lat", at));
    index::field::GeoPoint out;
    GRAPE_ASSIGN(out.lon, read_number(*lon, FieldPath(at, "lon")));
    GRAPE_ASSIGN(out.lat, read_number(*lat, FieldPath(at, "lat")));
    return out;
}

Result<Check> read_box(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(check_members(value, at, {"top_left", "bottom_right"}));
    index::field::GeoBox out;
    GRAPE_ASSIGN(out.top_left, read_required(value, "top_left", at, read_geo_point));
    GRAPE_ASSIGN(out.bottom_right, read_required(value, "bottom_right", at, read_geo_point));
    return Check(out);
}

Result<Check> read_radius(const JsonValue& value, const FieldPath& at) {
    GRAPE_TRY(check_members(value, at, {"center", "radius"}));
    index::field::GeoRadius out;
    GRAPE_ASSIGN(out.center, read_required(value, "center", at, read_geo_point));
    GRAPE_ASSIGN(out.radius_m, read_required(value, "radius", at, read_number));
    GRAPE_TRY(check_radius(out.radius_m, at.text()));
    return Check(out);
}

Result<std::vector<index::field::GeoPoint>> read_ring(const JsonValue& value, const FieldPath& at,
                                                      FilterBudget& budget) {
    GRAPE_TRY(check_members(value, at, {"points"}));
    GRAPE_ASSIGN(const JsonValue* points, require_member(value, "points", at));
    const FieldPath here(at, "points");
    GRAPE_TRY(expect_kind(*points, JsonKind::array, here));
    GRAPE_TRY(take_values(budget, points->items().size(), here.text()));
    std::vector<index::field::GeoPoint> out;
    for (size_t i = 0; i < points->items().size(); ++i) {
        GRAPE_ASSIGN(const auto point, read_coordinates(points->items()[i], FieldPath(here, i)));
        out.push_back(point);
    }
    GRAPE_TRY(check_ring(out, at.text()));
    return out;
}

Result<Check> read_polygon(const JsonValue& value, const FieldPath& at, FilterBudget& budget) {
    GRAPE_TRY(check_members(value, at, {"exterior", "interiors"}));
    index::field::GeoPolygon out;
    GRAPE_ASSIGN(out.exterior, read_required(value, "exterior", at, read_ring, budget));
    if (const JsonValue* interiors = find_member(value, "interiors")) {
        const FieldPath here(at, "interiors");
        GRAPE_TRY(expect_kind(*interiors, JsonKind::array, here));
        for (size_t i = 0; i < interiors->items().size(); ++i) {
            GRAPE_ASSIGN(auto ring, read_ring(interiors->items()[i], FieldPath(here, i), budget));
            out.interiors.push_back(std::move(ring));
        }
    }
    return Check(std::move(out));
}

Status read_checks(const JsonValue& value, const FieldPath& at, FilterBudget& budget,
                   FieldChecks& out) {
    const auto add = [&](std::string_view name, auto&& read, auto&... arguments) -> Status {
        const JsonValue* body = find_member(value, name);
        if (body == nullptr) return {};
        GRAPE_ASSIGN(Check check, read(*body, FieldPath(at, name), arguments...));
        out.others.emplace_back(FieldCondition{out.key, std::move(check)});
        return {};
    };
    GRAPE_TRY(add("match", read_match, budget));
    GRAPE_TRY(add("range", read_range, budget));
    GRAPE_TRY(add("geo_bounding_box", read_box));
    GRAPE_TRY(add("geo_radius", read_radius));
    GRAPE_TRY(add("geo_polygon", read_polygon, budget));
    GRAPE_TRY(read_optional(value, "values_count", at, out.values_count, read_values_count));
    GRAPE_TRY(read_optional(value, "is_empty", at, out.is_empty, read_bool));
    return read_optional(value, "is_null", at, out.is_null, read_bool);
}

}  // namespace

Result<index::field::GeoPoint> read_geo_point(const JsonValue& value, const FieldPath& at) {
    GRAPE_ASSIGN(const index::field::GeoPoint point, read_coordinates(value, at));
    GRAPE_TRY(check_geo_point(point, at.text()));
    return point;
}

Result<query::Condition> read_field_condition(const JsonValue& value, const FieldPath& at,
                                              FilterBudget& budget) {
    GRAPE_TRY(check_members(value, at,
                            {"key", "match", "range", "geo_bounding_box", "geo_radius",
                             "geo_polygon", "values_count", "is_empty", "is_null"}));
    GRAPE_ASSIGN(const JsonValue* key, require_member(value, "key", at));
    FieldChecks checks;
    const FieldPath key_at(at, "key");
    GRAPE_TRY(expect_kind(*key, JsonKind::string, key_at));
    GRAPE_TRY(from_text(key->as_string(), key_at, checks.key, as::Path{}));
    GRAPE_TRY(read_checks(value, at, budget, checks));
    return join_checks(std::move(checks), at.text());
}

}  // namespace grape::request::decode
