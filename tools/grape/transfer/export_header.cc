#include "tools/grape/transfer/export_header.h"

#include "tools/grape/support/text.h"

namespace grape::cli::transfer {
namespace {

constexpr const char* kVersion = "1";

// Returns the payload indexes without those that the database has created automatically.
std::string indexes_json(const support::Json& schema) {
    std::string json = "{";
    for (const auto& [field, index] : schema.members()) {
        if (index["automatic"].boolean()) continue;
        json += support::cat(json.size() > 1 ? "," : "", support::quote(field), ":",
                             index["params"].raw());
    }
    return json + "}";
}

// The settings that a collection has only if they were set, each after a comma.
std::string optional_members(const support::Json& object) {
    std::string out;
    for (const std::string_view name : {"recall", "vector_index", "result_cache_bytes", "small"}) {
        if (const std::optional<support::Json> value = object.find(name)) {
            out += support::cat(",", support::quote(name), ":", value->raw());
        }
    }
    return out;
}

// An export without `token_version` has version 1.
std::string with_token_version(const support::Json& settings) {
    std::string json(settings.raw());
    const bool has_tokens = settings["type"].text() == "text" || settings["model"].text() == "bm25";
    if (has_tokens && !settings.find("token_version")) json.insert(1, "\"token_version\":1,");
    return json;
}

std::string sparse_vectors_json(const support::Json& vectors) {
    if (!vectors.is(base::JsonKind::object)) return std::string(vectors.raw());
    std::string json;
    for (const auto& [name, settings] : vectors.members())
        json += support::cat(json.empty() ? "" : ",", support::quote(name), ":",
                             with_token_version(settings));
    return "{" + json + "}";
}

}  // namespace

std::string export_header(const support::Json& info, uint64_t points) {
    const support::Json config = info["config"], params = config["params"];
    return support::cat("{\"grape_export\":", kVersion, ",\"points\":", points,
                        ",\"vectors\":", params["vectors"].raw(),
                        ",\"sparse_vectors\":", params["sparse_vectors"].raw(),
                        ",\"quantization_config\":", config["quantization_config"].raw(),
                        ",\"metadata\":", config["metadata"].raw(),
                        ",\"ttl_field\":", config["ttl_field"].raw(), optional_members(config),
                        ",\"indexes\":", indexes_json(info["payload_schema"]), "}");
}

std::optional<ExportHeader> read_export_header(const input::ObjectReader& lines,
                                               std::string_view line) {
    const support::Json object = support::Json::or_null(line);
    const std::optional<support::Json> version = object.find("grape_export");
    if (!version) return std::nullopt;
    if (version->raw() != kVersion) {
        throw lines.wrong("grape_export: format ", version->raw(), " is not supported; expected ",
                          kVersion);
    }
    ExportHeader header;
    header.collection.exported = true;
    for (const std::string_view name :
         {"vectors", "sparse_vectors", "quantization_config", "metadata", "ttl_field"}) {
        header.collection.members +=
            support::cat(header.collection.members.empty() ? "" : ",", support::quote(name), ":",
                         name == "sparse_vectors" ? sparse_vectors_json(object[name])
                                                  : std::string(object[name].raw()));
    }
    header.collection.members += optional_members(object);
    for (const auto& [field, settings] : object["indexes"].members()) {
        header.collection.indexes.emplace_back(field, with_token_version(settings));
    }
    if (const std::optional<support::Json> points = object.find("points")) {
        header.points = points->number();
    }
    return header;
}

}  // namespace grape::cli::transfer
