#include "tests/conformance/cpp_support.h"

#include <cxxabi.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <optional>

namespace grape::conformance {

void note_method(const char* type, const char* method) {
    const std::unique_ptr<char, decltype(&std::free)> name(
        abi::__cxa_demangle(type, nullptr, nullptr, nullptr), &std::free);
    // Without its namespace and template arguments: "Result::ok".
    std::string text = name.get() + std::strlen("grape::");
    text.resize(std::min(text.find('<'), text.size()));
    note_call((text + "::" + method).c_str());
}

std::string text_of(json_object* value) {
    return value == nullptr ? "" : json_object_get_string(value);
}

std::vector<json_object*> elements(json_object* value) {
    if (!json_object_is_type(value, json_type_array)) return {value};
    std::vector<json_object*> list(json_object_array_length(value));
    for (std::size_t i = 0; i < list.size(); i++) list[i] = json_object_array_get_idx(value, i);
    return list;
}

std::vector<std::uint64_t> read_ids(json_object* list) {
    std::vector<std::uint64_t> ids;
    for (json_object* each : elements(list)) ids.push_back(json_object_get_uint64(each));
    return ids;
}

json_object* make_object(const char* name, json_object* value) {
    json_object* object = json_object_new_object();
    json_object_object_add(object, name, value);
    return object;
}

namespace {

Condition make_condition(json_object* json);

// Calls `use` with a value of the type that a C++ program would have.
template <typename Use>
std::optional<Condition> with_value(json_object* value, const Use& use) {
    switch (json_object_get_type(value)) {
        case json_type_boolean:
            return use(json_object_get_boolean(value) != 0);
        case json_type_int:
            if (json_object_get_int64(value) == INT64_MAX)
                return use(json_object_get_uint64(value));
            return use(json_object_get_int64(value));
        case json_type_string:
            return use(text_of(value));
        default:
            return {};
    }
}

std::optional<Condition> make_match(const Field& field, json_object* match) {
    static const char* const kValue[] = {"value", nullptr};
    static const char* const kAny[] = {"any", nullptr};
    if (has_only(match, kValue)) {
        return with_value(member(match, "value"),
                          [&](const auto& value) { return CALL(field, operator==, value); });
    }
    json_object* list = member(match, "any");
    if (!has_only(match, kAny) || !json_object_is_type(list, json_type_array)) return {};
    if (is_id_list(list)) return CALL(field, any_of, read_ids(list));
    std::vector<std::string> texts;
    for (json_object* each : elements(list)) {
        if (!json_object_is_type(each, json_type_string)) return {};
        texts.push_back(text_of(each));
    }
    return CALL(field, any_of, texts);
}

template <typename Value>
std::optional<Condition> make_bound(const Field& field, const std::string& bound,
                                    const Value& value) {
    if (bound == "lt") return CALL(field, operator<, value);
    if (bound == "lte") return CALL(field, operator<=, value);
    if (bound == "gt") return CALL(field, operator>, value);
    if (bound == "gte") return CALL(field, operator>=, value);
    return {};
}

// A range with several bounds is written as JSON, because all of them apply to the same element.
std::optional<Condition> make_range(const Field& field, json_object* range) {
    if (json_object_object_length(range) != 1) return {};
    json_object_object_foreach(range, bound, value) {
        const json_type type = json_object_get_type(value);
        if (type == json_type_double) {
            return make_bound(field, bound, json_object_get_double(value));
        }
        const std::string name = bound;
        return with_value(value, [&](const auto& each) { return make_bound(field, name, each); });
    }
    return {};
}

// `{"must_not": {"key": ..., "match": {"value": ...}}}`
std::optional<Condition> make_unequal(json_object* json) {
    static const char* const kMustNot[] = {"must_not", nullptr};
    static const char* const kMatch[] = {"key", "match", nullptr};
    static const char* const kValue[] = {"value", nullptr};
    json_object* inner = member(json, "must_not");
    if (!has_only(json, kMustNot) || elements(inner).size() != 1) return {};
    inner = elements(inner)[0];
    json_object* match = member(inner, "match");
    if (match == nullptr || !has_only(inner, kMatch) || !has_only(match, kValue)) return {};
    const Field field = CALL_STATIC(field, text_of(member(inner, "key")));
    return with_value(member(match, "value"),
                      [&](const auto& value) { return CALL(field, operator!=, value); });
}

std::optional<Condition> make_typed(json_object* json) {
    static const char* const kMatch[] = {"key", "match", nullptr};
    static const char* const kRange[] = {"key", "range", nullptr};
    static const char* const kEmpty[] = {"is_empty", nullptr};
    static const char* const kClauses[] = {"must", "should", "must_not", nullptr};
    if (!json_object_is_type(json, json_type_object)) return {};
    if (has_only(json, kEmpty)) {
        const std::string key = text_of(member(member(json, "is_empty"), "key"));
        return CALL(CALL_STATIC(field, key), is_empty);
    }
    if (has_only(json, kClauses)) {
        if (auto unequal = make_unequal(json)) return unequal;
        const Filter filter = make_filter(json);
        return Condition(CALL(filter, json));
    }
    json_object* key = member(json, "key");
    if (!json_object_is_type(key, json_type_string)) return {};
    const Field field = CALL_STATIC(field, text_of(key));
    if (has_only(json, kMatch)) return make_match(field, member(json, "match"));
    if (has_only(json, kRange)) return make_range(field, member(json, "range"));
    return {};
}

Condition make_condition(json_object* json) {
    if (std::optional<Condition> condition = make_typed(json)) return *condition;
    return Condition(json_text(json));
}

}  // namespace

// min_should and unknown members become conditions of their own.
Filter make_filter(json_object* json) {
    Filter filter;
    if (json == nullptr) return filter;
    json_object_object_foreach(json, name, clause) {
        const std::string_view clause_name = name;
        const bool is_known =
            clause_name == "must" || clause_name == "should" || clause_name == "must_not";
        if (!is_known) {
            json_object* alone = make_object(name, json_object_get(clause));
            CALL(filter, must, Condition(json_text(alone)));
            json_object_put(alone);
            continue;
        }
        for (json_object* each : elements(clause)) {
            const Condition condition = make_condition(each);
            if (clause_name == "must") CALL(filter, must, condition);
            if (clause_name == "should") CALL(filter, should, condition);
            if (clause_name == "must_not") CALL(filter, must_not, condition);
        }
    }
    return filter;
}

}  // namespace grape::conformance
