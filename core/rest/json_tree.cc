#include "core/rest/json_tree.h"

#include <utility>

namespace grape::rest {

using base::JsonValue;

JsonValue* find_value(JsonValue& object, std::string_view name) {
    JsonValue* value = object.find(name);
    return value == nullptr || value->is(base::JsonKind::null) ? nullptr : value;
}

void set_member(JsonValue& object, std::string_view name, JsonValue value) {
    if (JsonValue* known = object.find(name)) {
        *known = std::move(value);
    } else {
        object.members().emplace_back(name, std::move(value));
    }
}

JsonValue take(JsonValue& object, std::string_view name) {
    JsonValue* found = object.find(name);
    if (found == nullptr) return {};
    JsonValue value = std::move(*found);
    std::erase_if(object.members(), [name](const auto& member) { return member.first == name; });
    return value;
}

JsonValue object_of(std::initializer_list<JsonValue::Member> members) {
    JsonValue object = JsonValue::make_object();
    object.members() = members;
    return object;
}

JsonValue array_of(std::initializer_list<JsonValue> items) {
    JsonValue array = JsonValue::make_array();
    array.items() = items;
    return array;
}

JsonValue tree_of(std::string_view json) {
    base::Result<JsonValue> tree = base::parse_json(json);
    return tree.ok() ? std::move(tree).value() : JsonValue::make_object();
}

std::string success_body(const JsonValue& result, double time_s) {
    std::string body;
    base::JsonWriter out(body);
    out.begin_object().key("result").value(result);
    out.key("status").value("ok").key("time").value(time_s).end_object();
    return body;
}

}  // namespace grape::rest
