#include "tools/grape/qdrant/compare.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <span>

#include "tools/grape/support/output.h"
#include "tools/grape/support/text.h"

namespace grape::cli::qdrant {
namespace {

using base::JsonKind;
using base::JsonValue;
using support::cat;
using support::Json;

constexpr size_t kSamplePoints = 100, kRequestPoints = 10;

JsonValue tree_of(const Json& json) {
    base::Result<JsonValue> tree = base::parse_json(json.raw());
    return tree.ok() ? std::move(tree).value() : JsonValue();
}

// Servers differ in how they escape texts.
std::string id_of(const Json& point) {
    const Json id = point["id"];
    return id.is(JsonKind::string) ? support::quote(id.text()) : id.text();
}

// The order of members does not count.
bool is_same(const JsonValue& a, const JsonValue& b) {
    if (a.kind() != b.kind() || a.members().size() != b.members().size()) return false;
    std::map<std::string_view, const JsonValue*> others;
    for (const auto& [name, value] : b.members()) others[name] = &value;
    for (const auto& [name, value] : a.members()) {
        if (!others.contains(name) || !is_same(value, *others[name])) return false;
    }
    return a.as_bool() == b.as_bool() && a.as_integer() == b.as_integer() &&
           a.as_real() == b.as_real() && a.as_string() == b.as_string() &&
           std::ranges::equal(a.items(), b.items(), is_same);
}

// Without the shard key, which only the copy needs to have.
JsonValue payload_of(const Json& point, const std::string& key_field) {
    JsonValue payload = tree_of(point["payload"]);
    if (!payload.is(JsonKind::object)) return JsonValue::make_object();
    std::erase_if(payload.members(),
                  [&](const auto& each) { return !key_field.empty() && each.first == key_field; });
    return payload;
}

struct Element {
    double value = 0, error_max = 0;
};
// By the name of the vector and the position in it. Sparse vectors have no zeros.
using Elements = std::map<std::pair<std::string, uint64_t>, Element>;

// Storing may normalise a vector, and round it to 16 bits. With a `turbo` type, the error
// depends on the largest element.
void add_row(const std::string& name, const JsonValue& row, uint64_t first, const Json& settings,
             Elements& out) {
    const bool is_bytes = settings["datatype"].text() == "uint8";
    double squares = 0, largest = 0;
    for (const JsonValue& each : row.items()) {
        squares += each.as_real() * each.as_real();
        largest = std::max(largest, std::abs(each.as_real()));
    }
    const bool is_scaled = settings["distance"].text() == "Cosine" && !is_bytes && squares != 0;
    const double divisor = is_scaled ? std::sqrt(squares) : 1;
    const std::string type = settings["datatype"].text();
    const double share = type == "turbo4"    ? 0.3
                         : type == "turbo8"  ? 0.02
                         : type == "turbo16" ? 1e-4
                                             : 0;
    for (const JsonValue& each : row.items()) {
        const double value = each.as_real() / divisor;
        out[{name, first++}] = {
            value, is_bytes ? 0 : 2e-3 * std::abs(value) + 1e-6 + share * largest / divisor};
    }
}

void add_vector(const std::string& name, const JsonValue& vector, const Json& all_settings,
                Elements& out) {
    const Json settings =
        all_settings["size"].is(JsonKind::integer) ? all_settings : all_settings[name];
    const JsonValue *indices = vector.find("indices"), *values = vector.find("values");
    if (indices != nullptr && values != nullptr) {
        for (size_t i = 0; i < std::min(indices->items().size(), values->items().size()); ++i) {
            const double value = values->items()[i].as_real();
            if (value != 0)
                out[{name, indices->items()[i].as_unsigned()}] = {value, 2e-3 * std::abs(value)};
        }
    } else if (!vector.items().empty() && vector.items()[0].is(JsonKind::array)) {
        uint64_t first = 0;
        for (const JsonValue& row : vector.items())
            add_row(name, row, std::exchange(first, first + row.items().size()), settings, out);
    } else {
        add_row(name, vector, 0, settings, out);
    }
}

Elements elements_of(const Json& point, const Json& settings) {
    Elements out;
    const JsonValue vectors = tree_of(point["vector"]);
    if (vectors.is(JsonKind::array)) add_vector("", vectors, settings, out);
    for (const auto& [name, vector] : vectors.members()) add_vector(name, vector, settings, out);
    return out;
}

bool is_near(const Elements::value_type& a, const Elements::value_type& b) {
    return a.first == b.first && std::abs(a.second.value - b.second.value) <= a.second.error_max;
}

std::optional<std::string> compare_points(Copy& copy, const std::string& shard_key,
                                          std::span<const std::string> ids) {
    const std::string members =
        cat("\"ids\":[", support::join(ids, ","), R"(],"with_payload":true,"with_vector":true})");
    const Json settings = Json::of(copy.target.creation)["vectors"];
    std::map<std::string, Json> originals;
    for (const Json& each :
         copy.server.request(copy.target.source + "/points", body_for(shard_key) + members)
             .elements())
        originals[id_of(each)] = each;
    for (const Json& point : copy.session
                                 .rest("POST", copy.path() + "/points",
                                       body_for(copy.target.keeps_keys ? shard_key : "") + members)
                                 .elements()) {
        const std::string name = cat("point ", point["id"].raw());
        const auto found = originals.find(id_of(point));
        if (found == originals.end()) return cat("the server no longer has ", name);
        const std::string& field = copy.target.key_field;
        if (!is_same(payload_of(point, field), payload_of(found->second, field)))
            return cat(name, " has another payload on the server");
        if (!std::ranges::equal(elements_of(point, settings), elements_of(found->second, settings),
                                is_near))
            return cat(name, " has another vector on the server");
    }
    return std::nullopt;
}

}  // namespace

std::optional<std::string> compare_counts(Copy& copy) {
    const uint64_t source = count_source(copy);
    const uint64_t stored =
        copy.session.rest("POST", copy.path() + "/points/count", "{}")["count"].number();
    if (source == stored + copy.position.refused) return std::nullopt;
    return cat("the server has ", support::points_text(source), ", but ",
               support::grouped(stored + copy.position.refused), " arrived");
}

std::optional<std::string> compare_sample(Copy& copy) {
    const Target& target = copy.target;
    const std::string& field = target.key_field;
    const std::string body = cat(
        R"({"query":{"sample":"random"},"limit":)", kSamplePoints,
        ",\"with_payload\":", field.empty() ? "false" : cat("[", support::quote(field), "]"), "}");
    std::map<std::string, std::vector<std::string>> ids_by_key;
    for (const Json& point :
         copy.session.rest("POST", copy.path() + "/points/query", body)["points"].elements()) {
        const std::string key(target.keeps_keys ? point["shard_key"].raw()
                              : field.empty()   ? target.shard_keys[0]
                                                : point["payload"][field].raw());
        ids_by_key[key].emplace_back(point["id"].raw());
    }
    const auto most = static_cast<size_t>(std::min<uint64_t>(kRequestPoints, target.page_max));
    for (const auto& [key, ids] : ids_by_key) {
        for (size_t first = 0; first < ids.size(); first += most) {
            const auto part = std::span(ids).subspan(first, std::min(most, ids.size() - first));
            if (auto difference = compare_points(copy, key, part)) return difference;
        }
    }
    return std::nullopt;
}

}  // namespace grape::cli::qdrant
