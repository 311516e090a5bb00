#include "tools/grape/requests/payload_fields.h"

#include <algorithm>
#include <cctype>

#include "tools/grape/support/text.h"

namespace grape::cli::requests {
namespace {

using base::JsonKind;
using support::cat;
using support::Json;

const char* index_type(const Json& value) {
    if (value.is(JsonKind::boolean)) return "bool";
    if (value.is(JsonKind::string)) return "keyword";
    if (value.is(JsonKind::real)) return "float";
    if (value.is(JsonKind::object))
        return value.find("lat") && value.find("lon") ? "geo" : "object";
    return "integer";
}

// Adds the types of the values that are `keys` keys below `value`.
void add_types(const Json& value, size_t keys, std::set<std::string>& types) {
    if (value.is(JsonKind::null)) return;
    if (value.is(JsonKind::array)) {
        for (const Json& element : value.elements()) add_types(element, keys, types);
    } else if (keys == 0) {
        types.insert(index_type(value));
    } else {
        for (const auto& [name, member] : value.members()) add_types(member, keys - 1, types);
    }
}

}  // namespace

std::vector<std::string> field_names(Session& session) {
    const Json page = session.on_collection(
        "scroll_points", cat("\"with_payload\":true,\"limit\":", kSampledPoints));
    std::set<std::string> names;
    for (const Json& point : page["points"].elements()) {
        for (const auto& [name, value] : point["payload"].members()) names.insert(name);
    }
    return {names.begin(), names.end()};
}

std::string first_key(const std::string& path) {
    if (path.starts_with('"')) return path.substr(1, path.find('"', 1) - 1);
    return path.substr(0, path.find_first_of(".["));
}

std::string path_of_key(const std::string& key) {
    const auto is_plain = [](unsigned char each) {
        return each >= 128 || std::isalnum(each) != 0 || each == '_' || each == '-';
    };
    return std::ranges::all_of(key, is_plain) ? key : cat('"', key, '"');
}

std::set<std::string> index_types(const std::string& path, Session& session) {
    const std::string key = support::quote(path);
    const Json page = session.on_collection(
        "scroll_points", cat("\"with_payload\":[", key, "],\"limit\":", kSampledPoints,
                             ",\"filter\":{\"must_not\":[{\"key\":", key, ",\"is_empty\":true}]}"));
    std::set<std::string> types;
    const size_t keys = support::split(path, '.', /*quotes=*/true).size();
    for (const Json& point : page["points"].elements()) add_types(point["payload"], keys, types);
    if (types.count("float") != 0) types.erase("integer");
    return types;
}

}  // namespace grape::cli::requests
