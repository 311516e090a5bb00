// Reads the clauses of a filter and all conditions except those on a field (json_checks.h).
// Recursive, up to a depth of limits::filter_depth_max.
#include "core/request/decode/json_filter.h"

#include <algorithm>
#include <utility>

#include "core/request/decode/json_checks.h"
#include "core/request/decode/json_limits.h"
#include "core/request/decode/json_values.h"
#include "core/request/validate.h"
#include "core/where/expression.h"

namespace grape::request::decode {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using query::Condition;

namespace {

// The members of all kinds of conditions.
const Names kConditionMembers = {
    "key",          "match",    "range",   "geo_bounding_box", "geo_radius", "geo_polygon",
    "values_count", "is_empty", "is_null", "has_id",           "has_vector", "nested",
    "slice",        "must",     "should",  "must_not",         "min_should"};

class FilterReader {
  public:
    FilterReader(Context& context, FilterBudget& budget) : context_(context), budget_(budget) {}

    Result<FilterPtr> filter(const JsonValue& value, const FieldPath& at) {
        if (value.is(JsonKind::string)) {
            const Result<where::Filter> translated = where::translate(value.as_string());
            if (!translated.ok()) return translated.status().within(at.text());
            GRAPE_ASSIGN(const JsonValue tree,
                         parse_request_json(translated->json, JsonSubject::filter));
            return filter(tree, at);
        }
        GRAPE_TRY(check_depth(budget_, at.text()));
        GRAPE_TRY(check_members(value, at, {"must", "should", "must_not", "min_should"}));
        ++budget_.depth;
        auto out = std::make_shared<query::Filter>();
        GRAPE_ASSIGN(out->must, part(value, "must", at));
        GRAPE_ASSIGN(out->should, part(value, "should", at));
        GRAPE_ASSIGN(out->must_not, part(value, "must_not", at));
        GRAPE_ASSIGN(out->min_should, min_should(value, at));
        // An empty min_should matches nothing. query::Filter must go on ignoring an empty clause,
        // because a cluster replays old logs. So this adds a condition that is never true.
        if (out->min_should && out->min_should->conditions.empty()) {
            out->min_should.reset();
            out->must_not.emplace_back(query::SubFilter{std::make_shared<query::Filter>()});
        }
        --budget_.depth;
        return FilterPtr(std::move(out));
    }

    // Returns a filter with only this condition.
    Result<FilterPtr> single(const JsonValue& value, const FieldPath& at) {
        GRAPE_TRY(take_conditions(budget_, 1, at.text()));
        ++budget_.depth;
        GRAPE_ASSIGN(Condition only, condition(value, at));
        --budget_.depth;
        auto out = std::make_shared<query::Filter>();
        out->must.push_back(std::move(only));
        return FilterPtr(std::move(out));
    }

  private:
    // Reads a clause: one condition or a list of them.
    Result<std::vector<Condition>> part(const JsonValue& parent, std::string_view name,
                                        const FieldPath& at) {
        std::vector<Condition> out;
        const JsonValue* value = find_member(parent, name);
        if (value == nullptr) return out;
        const FieldPath here(at, name);
        if (!value->is(JsonKind::array)) {
            GRAPE_TRY(take_conditions(budget_, 1, here.text()));
            GRAPE_ASSIGN(Condition one, condition(*value, here));
            out.push_back(std::move(one));
            return out;
        }
        const std::vector<JsonValue>& items = value->items();
        GRAPE_TRY(take_conditions(budget_, items.size(), here.text()));
        out.reserve(items.size());
        for (size_t i = 0; i < items.size(); ++i) {
            GRAPE_ASSIGN(Condition one, condition(items[i], FieldPath(here, i)));
            out.push_back(std::move(one));
        }
        return out;
    }

    Result<std::optional<query::MinShould>> min_should(const JsonValue& parent,
                                                       const FieldPath& at) {
        using Out = std::optional<query::MinShould>;
        const JsonValue* value = find_member(parent, "min_should");
        if (value == nullptr) return Out();
        const FieldPath here(at, "min_should");
        GRAPE_TRY(check_members(*value, here, {"conditions", "min_count"}));
        GRAPE_TRY(require_member(*value, "conditions", here).status());
        GRAPE_ASSIGN(const JsonValue* count, require_member(*value, "min_count", here));
        query::MinShould out;
        GRAPE_ASSIGN(out.conditions, part(*value, "conditions", here));
        GRAPE_ASSIGN(out.min_count, read_integer(*count, FieldPath(here, "min_count"), 1));
        return Out(std::move(out));
    }

    Result<Condition> condition(const JsonValue& value, const FieldPath& at) {
        if (!value.is(JsonKind::string)) GRAPE_TRY(check_members(value, at, kConditionMembers));
        if (value.find("key") != nullptr) return read_field_condition(value, at, budget_);
        struct Kind {
            std::string_view name;
            Result<Condition> (FilterReader::*read)(const JsonValue&, const FieldPath&);
        };
        constexpr Kind kinds[] = {
            {"has_id", &FilterReader::has_id},     {"has_vector", &FilterReader::has_vector},
            {"is_empty", &FilterReader::is_empty}, {"is_null", &FilterReader::is_null},
            {"nested", &FilterReader::nested},     {"slice", &FilterReader::slice}};
        for (const Kind& kind : kinds) {
            const JsonValue* body = find_member(value, kind.name);
            if (body == nullptr) continue;
            GRAPE_TRY(check_members(value, at, {kind.name}));
            return (this->*kind.read)(*body, FieldPath(at, kind.name));
        }
        for (const std::string_view check :
             {"match", "range", "geo_bounding_box", "geo_radius", "geo_polygon", "values_count"}) {
            if (value.find(check) != nullptr) return require_member(value, "key", at).status();
        }
        GRAPE_ASSIGN(FilterPtr inner, filter(value, at));
        return Condition(query::SubFilter{std::move(inner)});
    }

    Result<Condition> has_id(const JsonValue& value, const FieldPath& at) {
        GRAPE_TRY(check_not_nested(budget_, at.text()));
        query::HasId out;
        GRAPE_TRY(read(value, {at, context_}, out.ids));
        GRAPE_TRY(take_values(budget_, out.ids.size(), at.text()));
        finish_ids(out);
        return Condition(std::move(out));
    }
    Result<Condition> has_vector(const JsonValue& value, const FieldPath& at) {
        GRAPE_TRY(check_not_nested(budget_, at.text()));
        query::HasVector out;
        GRAPE_TRY(read(value, {at, context_}, out.name, as::VectorName{}));
        return Condition(std::move(out));
    }
    Result<Condition> is_empty(const JsonValue& value, const FieldPath& at) {
        GRAPE_ASSIGN(payload::JsonPath key, key_of(value, at));
        return Condition(query::IsEmpty{std::move(key)});
    }
    Result<Condition> is_null(const JsonValue& value, const FieldPath& at) {
        GRAPE_ASSIGN(payload::JsonPath key, key_of(value, at));
        return Condition(query::IsNull{std::move(key)});
    }
    Result<Condition> nested(const JsonValue& value, const FieldPath& at) {
        GRAPE_TRY(check_members(value, at, {"key", "filter"}));
        GRAPE_ASSIGN(const JsonValue* key, require_member(value, "key", at));
        GRAPE_ASSIGN(const JsonValue* inner, require_member(value, "filter", at));
        query::Nested out;
        GRAPE_TRY(read(*key, {FieldPath(at, "key"), context_}, out.key, as::Path{}));
        const bool outer = std::exchange(budget_.in_nested, true);
        GRAPE_ASSIGN(out.filter, filter(*inner, FieldPath(at, "filter")));
        budget_.in_nested = outer;
        return Condition(std::move(out));
    }
    Result<Condition> slice(const JsonValue& value, const FieldPath& at) {
        GRAPE_TRY(check_not_nested(budget_, at.text()));
        GRAPE_TRY(check_members(value, at, {"total", "index"}));
        GRAPE_ASSIGN(const JsonValue* total, require_member(value, "total", at));
        GRAPE_ASSIGN(const JsonValue* index, require_member(value, "index", at));
        query::Slice out;
        GRAPE_ASSIGN(out.total, read_integer(*total, FieldPath(at, "total")));
        GRAPE_ASSIGN(out.index, read_integer(*index, FieldPath(at, "index")));
        GRAPE_TRY(check_slice(out, at.text()));
        return Condition(out);
    }

    Result<payload::JsonPath> key_of(const JsonValue& value, const FieldPath& at) {
        GRAPE_TRY(check_members(value, at, {"key"}));
        GRAPE_ASSIGN(const JsonValue* key, require_member(value, "key", at));
        payload::JsonPath out;
        GRAPE_TRY(read(*key, {FieldPath(at, "key"), context_}, out, as::Path{}));
        return out;
    }

    Context& context_;
    FilterBudget& budget_;
};

}  // namespace

Result<FilterPtr> read_filter(const JsonValue& value, const FieldPath& at, Context& context) {
    FilterBudget budget;
    budget.is_for_qdrant = context.ignores_unknown;
    return FilterReader(context, budget).filter(value, at);
}

Result<JsonValue> parse_filter(std::string_view text) {
    Result<JsonValue> value = parse_request_json(text, JsonSubject::filter);
    const size_t first = text.find_first_not_of(" \t\r\n");
    if (value.ok() || first == text.npos || text[first] == '{') return value;
    return JsonValue::of_string(std::string(text));
}

bool is_condition(const JsonValue& value) {
    return std::any_of(kConditionMembers.begin(), kConditionMembers.end(),
                       [&value](std::string_view name) { return value.find(name) != nullptr; });
}

Result<FilterPtr> read_condition(const JsonValue& value, const FieldPath& at, Context& context,
                                 FilterBudget& budget) {
    return FilterReader(context, budget).single(value, at);
}

}  // namespace grape::request::decode
