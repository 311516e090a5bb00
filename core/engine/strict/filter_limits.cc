#include "core/engine/strict/filter_limits.h"

#include <algorithm>
#include <functional>

#include "core/request/field_schema.h"

namespace grape::engine::strict {

using base::Status;
using index::field::FieldKind;
using request::FieldSchema;

namespace {

// `prefix` is the path of the enclosing nested conditions, such as "cities[].", or empty.
using VisitLeaf = std::function<void(const query::Condition& condition, const std::string& prefix)>;

void visit_leaves(const query::Filter& filter, const std::string& prefix, const VisitLeaf& visit) {
    const auto visit_list = [&](const std::vector<query::Condition>& conditions) {
        for (const query::Condition& each : conditions) {
            if (const auto* inner = std::get_if<query::SubFilter>(&each)) {
                visit_leaves(*inner->filter, prefix, visit);
            } else if (const auto* nested = std::get_if<query::Nested>(&each)) {
                const std::string array = nested->key.array().value_or(nested->key).to_string();
                visit_leaves(*nested->filter, base::cat(prefix, array, "[]."), visit);
            } else {
                visit(each, prefix);
            }
        }
    };
    visit_list(filter.must);
    visit_list(filter.should);
    visit_list(filter.must_not);
    if (filter.min_should) visit_list(filter.min_should->conditions);
}

// Returns the field that a condition reads, or "".
std::string key_of(const query::Condition& condition, const std::string& prefix) {
    return std::visit(
        [&prefix](const auto& each) -> std::string {
            if constexpr (requires { each.key; }) return prefix + each.key.to_string();
            return {};
        },
        condition);
}

const FieldSchema* schema_of(const snapshot::Collection& collection, const std::string& key) {
    for (size_t i = 0; i < collection.fields().size(); ++i) {
        if (collection.record().fields[i].path == key) return &collection.fields()[i].schema;
    }
    return nullptr;
}

// Returns the list of a `match` with `any` or `except`, or null.
const std::vector<query::MatchScalar>* list_of(const query::Condition& condition) {
    const auto* field = std::get_if<query::FieldCondition>(&condition);
    if (field == nullptr) return nullptr;
    if (const auto* any = std::get_if<query::MatchAny>(&field->check)) return &any->values;
    const auto* except = std::get_if<query::MatchExcept>(&field->check);
    return except == nullptr ? nullptr : &except->values;
}

const query::MatchPattern* pattern_of(const query::Condition& condition) {
    const auto* field = std::get_if<query::FieldCondition>(&condition);
    return field == nullptr ? nullptr : std::get_if<query::MatchPattern>(&field->check);
}

// Whether an index with these settings supports a check. The rules are those of Qdrant, although
// the options `lookup`, `range` and `prefix` do not change Grape's indexes.
struct Supports {
    const FieldSchema& schema;

    bool operator()(const query::MatchScalar& value) const {
        if (std::holds_alternative<bool>(value)) return is(FieldKind::boolean);
        if (!std::holds_alternative<std::string>(value))
            return is(FieldKind::integer) && schema.lookup.value_or(true);
        return is(FieldKind::keyword) || is(FieldKind::uuid);
    }
    bool operator()(const query::MatchValue& check) const { return (*this)(check.value); }
    bool operator()(const query::MatchAny& check) const {
        return std::ranges::all_of(check.values, *this);
    }
    bool operator()(const query::MatchExcept& check) const {
        return std::ranges::all_of(check.values, *this);
    }
    bool operator()(const query::MatchText& check) const {
        using Kind = query::MatchText::Kind;
        if (check.kind == Kind::substring) return false;
        if (check.kind == Kind::prefix)
            return is(FieldKind::keyword) && schema.prefix.value_or(false);
        return is(FieldKind::text) && (check.kind != Kind::phrase || schema.text.phrase_matching);
    }
    bool operator()(const query::MatchPattern& check) const {
        using Kind = query::MatchPattern::Kind;
        return is(FieldKind::keyword) && check.kind != Kind::substring &&
               (check.kind == Kind::any || schema.prefix.value_or(false));
    }
    bool operator()(const query::Range&) const {
        return is(FieldKind::floating) || (is(FieldKind::integer) && schema.range.value_or(true));
    }
    bool operator()(const query::DatetimeRange&) const { return is(FieldKind::datetime); }
    bool operator()(const query::ValuesCount&) const { return true; }
    bool operator()(const index::field::GeoBox&) const { return is(FieldKind::geo); }
    bool operator()(const index::field::GeoRadius&) const { return is(FieldKind::geo); }
    bool operator()(const index::field::GeoPolygon&) const { return is(FieldKind::geo); }

    bool is(FieldKind kind) const { return schema.kind == kind; }
};

Status missing_index(std::string_view purpose, const std::string& key, const FieldSchema* found) {
    if (found == nullptr) {
        return Status::make_limit(purpose, ": strict mode requires a payload index of '", key, "'")
            .because(base::Reason::strict_index, key);
    }
    return Status::make_limit(purpose, ": strict mode requires a payload index of '", key,
                              "' that supports this; its ", request::field_kind_name(found->kind),
                              " index does not")
        .because(base::Reason::strict_index, key, request::field_kind_name(found->kind));
}

Status require_for_filter(const snapshot::Collection& collection, const query::Filter& filter,
                          std::string_view purpose) {
    Status status;
    visit_leaves(filter, "", [&](const query::Condition& condition, const std::string& prefix) {
        const std::string key = key_of(condition, prefix);
        const std::vector<query::MatchScalar>* list = list_of(condition);
        if (!status.ok() || key.empty() || (list != nullptr && list->empty())) return;
        const FieldSchema* schema = schema_of(collection, key);
        const auto* field = std::get_if<query::FieldCondition>(&condition);
        if (schema == nullptr ||
            (field != nullptr && !std::visit(Supports{*schema}, field->check))) {
            status = missing_index(purpose, key, schema);
        }
    });
    return status;
}

bool supports_number(const FieldSchema& schema, query::formula::PayloadNumber::Kind kind) {
    using Kind = query::formula::PayloadNumber::Kind;
    if (kind == Kind::datetime) return schema.kind == FieldKind::datetime;
    if (kind == Kind::geo_distance) return schema.kind == FieldKind::geo;
    return schema.kind == FieldKind::integer || schema.kind == FieldKind::floating;
}

}  // namespace

Status require_indexes(const snapshot::Collection& collection, const query::Filter& filter) {
    return require_for_filter(collection, filter, "filter");
}

Status require_indexes(const snapshot::Collection& collection,
                       const query::formula::Expression& formula) {
    if (const auto* test = std::get_if<query::formula::Test>(&formula.value)) {
        return require_for_filter(collection, *test->filter, "formula");
    }
    if (const auto* number = std::get_if<query::formula::PayloadNumber>(&formula.value)) {
        const std::string key = number->key.to_string();
        const FieldSchema* schema = schema_of(collection, key);
        if (schema == nullptr || !supports_number(*schema, number->kind))
            return missing_index("formula", key, schema);
    }
    if (const auto* call = std::get_if<query::formula::Call>(&formula.value)) {
        for (const query::formula::Expression& each : call->operands)
            GRAPE_TRY(require_indexes(collection, each));
    }
    return {};
}

Status require_match_index(const snapshot::Collection& collection, const payload::JsonPath& key,
                           std::string_view purpose) {
    const FieldSchema* schema = schema_of(collection, key.to_string());
    const query::MatchScalar kinds[] = {false, int64_t{0}, std::string()};
    if (schema != nullptr && std::ranges::any_of(kinds, Supports{*schema})) return {};
    return missing_index(purpose, key.to_string(), schema);
}

Status require_number_index(const snapshot::Collection& collection, const payload::JsonPath& key,
                            bool are_dates) {
    using Kind = query::formula::PayloadNumber::Kind;
    const FieldSchema* schema = schema_of(collection, key.to_string());
    const bool is_suitable =
        schema != nullptr && (supports_number(*schema, Kind::datetime) ||
                              (!are_dates && supports_number(*schema, Kind::number)));
    return is_suitable ? Status() : missing_index("key", key.to_string(), schema);
}

FilterSize size_of(const query::Filter& filter) {
    FilterSize size;
    visit_leaves(filter, "", [&size](const query::Condition& condition, const std::string&) {
        ++size.conditions;
        uint64_t values = 0;
        if (const std::vector<query::MatchScalar>* list = list_of(condition)) values = list->size();
        if (const query::MatchPattern* pattern = pattern_of(condition))
            values = pattern->texts.size();
        if (const auto* ids = std::get_if<query::HasId>(&condition)) values = ids->ids.size();
        size.values_max = std::max(size.values_max, values);
    });
    return size;
}

bool names_tenant(const snapshot::Collection& collection, const query::Filter& filter) {
    bool found = false;
    visit_leaves(filter, "", [&](const query::Condition& condition, const std::string& prefix) {
        const FieldSchema* schema = schema_of(collection, key_of(condition, prefix));
        found |= schema != nullptr && schema->is_tenant.value_or(false) &&
                 pattern_of(condition) == nullptr;
    });
    return found;
}

}  // namespace grape::engine::strict
