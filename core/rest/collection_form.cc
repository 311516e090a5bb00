#include "core/rest/collection_form.h"

#include <utility>

#include "core/request/field_schema.h"
#include "core/request/shard_keys.h"
#include "core/rest/qdrant_settings.h"

namespace grape::rest {

using base::JsonKind;
using base::JsonValue;
using storage::Placement;

namespace {

// The defaults of Qdrant.
constexpr std::string_view kHnswDefaults =
    R"({"m":16,"ef_construct":100,"full_scan_threshold":10000,"max_indexing_threads":0,)"
    R"("on_disk":false})";
constexpr std::string_view kOptimizerDefaults =
    R"({"deleted_threshold":0.2,"vacuum_min_vector_number":1000,"default_segment_number":0,)"
    R"("indexing_threshold":10000,"flush_interval_sec":5})";
constexpr std::string_view kWalDefaults = R"({"wal_capacity_mb":32,"wal_segments_ahead":0})";

JsonValue overlay(JsonValue base, const JsonValue& changes) {
    for (const auto& [name, value] : changes.members()) set_member(base, name, value);
    return base;
}

void convert_dense(const request::VectorParams& vector, JsonValue& out) {
    const JsonValue given = valid_settings(SettingsOf::vector, vector.qdrant_settings);
    take(out, "model");
    if (given.find("datatype") == nullptr && vector.datatype == vector::Datatype::f32)
        take(out, "datatype");
    if (has_turbo_datatype(given) && !vector::is_byte(vector.datatype))
        set_member(out, "datatype", *given.find("datatype"));
    const JsonValue* memory = given.find("memory");
    const JsonValue* on_disk = given.find("on_disk");
    const bool is_cold = vector.memory == Placement::cold;
    if (memory == nullptr && vector.memory != Placement::pinned) take(out, "memory");
    if (memory != nullptr && memory->as_string() == "cold" && vector.memory == Placement::cached)
        set_member(out, "memory", *memory);
    if (on_disk != nullptr || (is_cold && memory == nullptr))
        set_member(out, "on_disk", JsonValue::of(is_cold || on_disk->as_bool()));
    if (const JsonValue* hnsw = given.find("hnsw_config")) set_member(out, "hnsw_config", *hnsw);
}

void convert_sparse(const request::SparseVectorParams& vector, JsonValue& out) {
    const JsonValue given = valid_settings(SettingsOf::sparse_vector, vector.qdrant_settings);
    take(out, "model");
    take(out, "token_version");
    take(out, "options");
    if (given.find("modifier") != nullptr && !vector.idf)
        set_member(out, "modifier", JsonValue::of_string("none"));
    if (const JsonValue* index = given.find("index")) set_member(out, "index", *index);
}

void convert_config(const request::CollectionConfig& config, JsonValue& out) {
    JsonValue& params = *out.find("params");
    JsonValue& vectors = *params.find("vectors");
    for (const request::VectorParams& each : config.vectors) {
        JsonValue* named = vectors.find(each.name);
        convert_dense(each, named != nullptr ? *named : vectors);
    }
    for (const request::SparseVectorParams& each : config.sparse_vectors) {
        convert_sparse(each, *params.find("sparse_vectors")->find(each.name));
    }
    params =
        overlay(std::move(params), valid_settings(SettingsOf::collection, config.qdrant_settings));

    JsonValue optimizers = valid_settings(SettingsOf::optimizers, config.optimizers_config);
    const JsonValue* threads = optimizers.find("max_optimization_threads");
    if (threads != nullptr && threads->is(JsonKind::string))
        take(optimizers, "max_optimization_threads");
    set_member(
        out, "hnsw_config",
        overlay(tree_of(kHnswDefaults), valid_settings(SettingsOf::hnsw, config.hnsw_config)));
    set_member(out, "optimizer_config", overlay(tree_of(kOptimizerDefaults), optimizers));
    set_member(out, "wal_config",
               overlay(tree_of(kWalDefaults), valid_settings(SettingsOf::wal, config.wal_config)));
    if (!config.quantization_config) set_member(out, "quantization_config", {});
}

// Leaves out the options of an index if all have their defaults.
void convert_field(const request::FieldSchema& schema, JsonValue& out) {
    request::FieldSchema plain;
    plain.kind = schema.kind;
    plain.text.version = schema.text.version;
    const auto text_of = [](const request::FieldSchema& each) {
        return payload::encode_payload_value(request::field_schema_json(each));
    };
    take(*out.find("params"), "token_version");
    if (!schema.text.ascii_folding) take(*out.find("params"), "ascii_folding");
    if (!schema.text.phrase_matching) take(*out.find("params"), "phrase_matching");
    if (text_of(schema) == text_of(plain)) take(out, "params");
}

// Warns of settings that are not applied. Qdrant does so for `inline_storage`.
JsonValue warnings_of(const request::CollectionConfig& config) {
    JsonValue warnings = JsonValue::make_array();
    for (const request::VectorParams& each : config.vectors) {
        JsonValue own = valid_settings(SettingsOf::vector, each.qdrant_settings);
        const auto warn = [&](std::string_view what) {
            const std::string text = base::cat("vector '", each.name, "': ", what);
            warnings.items().push_back(object_of({{"message", JsonValue::of_string(text)}}));
        };
        if (has_turbo_datatype(own) && each.datatype == vector::Datatype::f32)
            warn("is stored as float32 on disk; its datatype only chooses the codes of the index");
        JsonValue hnsw =
            overlay(valid_settings(SettingsOf::hnsw, config.hnsw_config), take(own, "hnsw_config"));
        const bool is_possible =
            !each.multi && (each.quantization_config || config.quantization_config);
        if (!take(hnsw, "inline_storage").as_bool() || is_possible) continue;
        warn(
            "hnsw_config.inline_storage is ignored; it requires quantization_config and a vector "
            "that is not a multi-vector");
    }
    return warnings;
}

}  // namespace

JsonValue collection_result(const reply::CollectionInfo& info) {
    JsonValue out;
    base::JsonWriter writer(out);
    write_json(info, writer);
    if (JsonValue* config = out.find("config")) convert_config(info.config, *config);
    if (JsonValue* fields = out.find("payload_schema")) {
        for (const reply::CollectionInfo::FieldInfo& each : info.fields)
            convert_field(each.schema, *fields->find(each.path));
        const std::optional<JsonValue>& settings = info.config.qdrant_settings;
        if (settings && request::shard_keys_in(*settings) != nullptr)
            take(*fields, request::kShardKeyField);
    }
    // Qdrant's clients refuse unknown settings of vectors.
    JsonValue models = JsonValue::make_object();
    for (const request::VectorParams& each : info.config.vectors) {
        if (!each.model.empty()) set_member(models, each.name, JsonValue::of_string(each.model));
    }
    if (!models.members().empty()) set_member(*out.find("grape"), "models", std::move(models));
    JsonValue warnings = warnings_of(info.config);
    if (!warnings.items().empty()) set_member(out, "warnings", std::move(warnings));
    // Writes are applied before they are acknowledged.
    set_member(out, "update_queue", object_of({{"length", JsonValue::of_unsigned(0)}}));
    return out;
}

}  // namespace grape::rest
