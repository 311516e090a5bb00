#include "core/rest/call.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "core/request/decode/slips.h"
#include "core/request/messages.h"

namespace grape::rest {

using base::JsonKind;
using base::JsonValue;
using base::Status;

namespace {

void rename(JsonValue& object, std::string_view from, std::string_view to) {
    if (find_value(object, from) != nullptr) set_member(object, to, take(object, from));
}

// In a path, digits are a number: "7" is not the text id "7".
JsonValue point_id(const std::string& text) {
    uint64_t number = 0;
    const char* end = text.data() + text.size();
    const auto [last, error] = std::from_chars(text.data(), end, number);
    if (error == std::errc() && last == end) return JsonValue::of_unsigned(number);
    return JsonValue::of_string(text);
}

Status convert_old_search(JsonValue& search) {
    if (find_value(search, "vector") == nullptr) {
        return Status::make_invalid("vector: is required");
    }
    rename(search, "vector", "query");
    rename(search, "top", "limit");
    JsonValue* query = search.find("query");
    if (query->find("name") == nullptr) return {};
    JsonValue named = std::exchange(*query, JsonValue());
    set_member(search, "query", take(named, "vector"));
    set_member(search, "using", take(named, "name"));
    return {};
}

// Moves the examples into a query.
Status convert_old_recommendation(JsonValue& search) {
    JsonValue recommend = JsonValue::make_object(), query = JsonValue::make_object();
    for (const std::string_view name : {"positive", "negative", "strategy"}) {
        if (find_value(search, name) == nullptr) continue;
        set_member(recommend, name, take(search, name));
    }
    set_member(query, "recommend", std::move(recommend));
    set_member(search, "query", std::move(query));
    rename(search, "top", "limit");
    return {};
}

// Moves the target and the pairs of examples into a query.
Status convert_old_discovery(JsonValue& search) {
    JsonValue query = JsonValue::make_object();
    const bool has_context = find_value(search, "context") != nullptr;
    set_member(query, "context", has_context ? take(search, "context") : JsonValue::make_array());
    if (find_value(search, "target") != nullptr) {
        set_member(query, "target", take(search, "target"));
        JsonValue discover = std::exchange(query, JsonValue::make_object());
        set_member(query, "discover", std::move(discover));
    } else if (!has_context) {
        return Status::make_invalid("target: is required if there is no context");
    }
    set_member(search, "query", std::move(query));
    rename(search, "top", "limit");
    return {};
}

// Converts the body, or in a batch each element of `searches`. The decoder refuses anything else.
Status convert_each(Call& call, Status (*convert)(JsonValue& search)) {
    if (call.operation != "query_batch_points") return convert(call.body);
    JsonValue* searches = find_value(call.body, "searches");
    if (searches == nullptr || !searches->is(JsonKind::array)) return {};
    for (JsonValue& search : searches->items()) {
        if (search.is(JsonKind::object)) GRAPE_TRY(convert(search));
    }
    return {};
}

// A single member stays, so that the decoder's error names it. So does a misplaced filter.
void remove_unknown_members(JsonValue& operation) {
    constexpr std::string_view kKnown[] = {
        "upsert",         "delete",        "set_payload",    "overwrite_payload",
        "delete_payload", "clear_payload", "update_vectors", "delete_vectors"};
    static_assert(std::size(kKnown) == std::variant_size_v<request::PointOperation>);
    if (!operation.is(JsonKind::object) || operation.members().size() < 2) return;
    std::erase_if(operation.members(), [&](const JsonValue::Member& member) {
        return std::ranges::count(kKnown, member.first) == 0 &&
               !request::decode::means_filter(member.first);
    });
}

void remove_payloads(JsonValue& update) {
    JsonValue* points = update.find("points");
    if (points == nullptr || !points->is(JsonKind::array)) return;
    for (JsonValue& point : points->items()) take(point, "payload");
}

}  // namespace

Status convert_vector_update(Call& call) {
    remove_payloads(call.body);
    return {};
}

Status convert_batch(Call& call) {
    JsonValue* operations = call.body.find("operations");
    if (operations == nullptr || !operations->is(JsonKind::array)) return {};
    for (JsonValue& operation : operations->items()) {
        remove_unknown_members(operation);
        if (JsonValue* update = operation.find("update_vectors")) remove_payloads(*update);
        if (JsonValue* names = operation.find("delete_vectors"))
            rename(*names, "vectors", "vector");
    }
    return {};
}

Status convert_vector_deletion(Call& call) {
    rename(call.body, "vectors", "vector");
    return {};
}

// As in Qdrant, the options of other types of index have no effect.
Status convert_new_index(Call& call) {
    if (find_value(call.body, "field_schema") == nullptr)
        rename(call.body, "field_type", "field_schema");  // its old name
    JsonValue* schema = find_value(call.body, "field_schema");
    const JsonValue* type = schema == nullptr ? nullptr : schema->find("type");
    if (type == nullptr) return {};
    const std::string kind(type->as_string());
    if (kind != "keyword" && kind != "uuid") take(*schema, "is_tenant");
    if (kind != "integer" && kind != "float" && kind != "datetime") take(*schema, "is_principal");
    if (kind == "integer") return {};
    take(*schema, "lookup");
    take(*schema, "range");
    return {};
}

Status convert_point_id(Call& call) {
    JsonValue ids = JsonValue::make_array();
    ids.items().push_back(point_id(take(call.body, "id").as_string()));
    set_member(call.body, "ids", std::move(ids));
    set_member(call.body, "with_vector", JsonValue::of(true));
    return {};
}

Status convert_search(Call& call) {
    return convert_each(call, convert_old_search);
}

Status convert_recommendation(Call& call) {
    return convert_each(call, convert_old_recommendation);
}

Status convert_discovery(Call& call) {
    return convert_each(call, convert_old_discovery);
}

}  // namespace grape::rest
