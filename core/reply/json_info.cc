// Writes information about collections, the database and query plans as JSON.
#include "core/reply/json_parts.h"
#include "core/request/field_schema.h"

namespace grape::reply {

using base::JsonWriter;

namespace {

std::string_view placement_name(storage::Placement placement) {
    switch (placement) {
        case storage::Placement::cached:
            return "cached";
        case storage::Placement::pinned:
            return "pinned";
        case storage::Placement::cold:
            return "cold";
    }
    return "";
}

// 16 hexadecimal digits: many JSON parsers cannot read numbers above 2^53 exactly.
std::string hex(uint64_t number) {
    std::string out(16, '0');
    for (size_t i = out.size(); i > 0; number >>= 4) out[--i] = "0123456789abcdef"[number & 15];
    return out;
}

void write_params(const request::VectorParams& params, JsonWriter& out) {
    out.begin_object();
    out.key("size").value(uint64_t{params.size});
    out.key("distance").value(vector::distance_name(params.distance));
    out.key("datatype").value(vector::datatype_name(params.datatype));
    out.key("memory").value(placement_name(params.memory));
    if (params.multi) {
        out.key("multivector_config")
            .begin_object()
            .key("comparator")
            .value("max_sim")
            .end_object();
    }
    if (!params.model.empty()) out.key("model").value(params.model);
    if (params.quantization_config) {
        out.key("quantization_config").value(*params.quantization_config);
    }
    out.end_object();
}

void write_config(const request::CollectionConfig& config, JsonWriter& out) {
    out.begin_object().key("params").begin_object().key("vectors");
    if (config.vectors.size() == 1 && config.vectors[0].name.empty() &&
        !config.vectors[0].in_object) {
        write_params(config.vectors[0], out);
    } else {
        out.begin_object();
        for (const request::VectorParams& params : config.vectors) {
            out.key(params.name);
            write_params(params, out);
        }
        out.end_object();
    }
    if (!config.sparse_vectors.empty()) {
        out.key("sparse_vectors").begin_object();
        for (const request::SparseVectorParams& params : config.sparse_vectors) {
            out.key(params.name).begin_object();
            if (params.idf) out.key("modifier").value("idf");
            if (!params.model.empty()) out.key("model").value(params.model);
            out.end_object();
        }
        out.end_object();
    }
    for (const std::string_view name :
         {"shard_number", "replication_factor", "write_consistency_factor"}) {
        const auto* given = config.qdrant_settings ? config.qdrant_settings->find(name) : nullptr;
        out.key(name).value(given != nullptr && given->is_integer() ? given->as_unsigned()
                                                                    : uint64_t{1});
    }
    out.key("on_disk_payload").value(true);
    out.end_object();
    const auto write = [&out](std::string_view name, const auto& setting) {
        if (setting) out.key(name).value(*setting);
    };
    write("hnsw_config", config.hnsw_config);
    write("optimizer_config", config.optimizers_config);
    write("wal_config", config.wal_config);
    write("quantization_config", config.quantization_config);
    write("strict_mode_config", config.strict_mode_config);
    out.key("metadata").value(config.metadata);
    if (!config.ttl_field.empty()) out.key("ttl_field").value(config.ttl_field);
    if (config.change_feed_commits != 0)
        out.key("change_feed_commits").value(uint64_t{config.change_feed_commits});
    if (config.recall) out.key("recall").value(*config.recall);
    if (config.vector_index) {
        out.key("vector_index")
            .value(request::kVectorIndexNames[static_cast<size_t>(*config.vector_index)]);
    }
    out.end_object();
}

void write_field(const CollectionInfo::FieldInfo& field, JsonWriter& out) {
    out.key(field.path).begin_object();
    out.key("data_type").value(request::field_kind_name(field.schema.kind));
    out.key("params").value(request::field_schema_json(field.schema));
    out.key("points").value(field.points);
    if (field.schema.automatic) out.key("automatic").value(true);
    out.end_object();
}

}  // namespace

void write_collection_info(const CollectionInfo& info, JsonWriter& out) {
    out.begin_object();
    out.key("status").value(std::string_view(info.status));
    out.key("optimizer_status").value("ok");
    out.key("indexed_vectors_count").value(info.indexed_vectors);
    out.key("points_count").value(info.points_count);
    out.key("segments_count").value(info.segments_count);
    out.key("config");
    write_config(info.config, out);
    out.key("payload_schema").begin_object();
    for (const CollectionInfo::FieldInfo& field : info.fields) write_field(field, out);
    out.end_object();
    out.key("grape").begin_object();
    out.key("vectors_count").value(info.vectors);
    out.key("unflushed_vectors").value(info.unflushed_vectors);
    out.key("file_bytes").value(info.file_bytes);
    out.key("heap_bytes").value(info.heap_bytes);
    out.key("version").value(info.version);
    out.key("history_hash").value(hex(info.history_hash));
    out.key("tail_points").value(info.unflushed_vectors);  // deprecated
    out.key("last_commit").value(info.version);            // deprecated
    out.key("graphs").begin_object();
    for (const CollectionInfo::GraphInfo& graph : info.graphs) {
        out.key(graph.vector).begin_object();
        out.key("layout").value(std::string_view(graph.layout));
        out.key("file_bytes").value(graph.file_bytes);
        out.key("default_ef").value(uint64_t{graph.default_ef});
        out.key("method").value(std::string_view(graph.method));
        out.key("codes").value(std::string_view(graph.codes));
        if (graph.recall != 0) out.key("recall").value(graph.recall);
        out.end_object();
    }
    out.end_object();
    out.end_object().end_object();
}

void write_database_info(const DatabaseInfoReply& info, JsonWriter& out) {
    out.begin_object();
    out.key("version").value(std::string_view(info.version));
    out.key("cpu_target").value(std::string_view(info.cpu_target));
    out.key("health").value(std::string_view(info.health));
    out.key("last_commit").value(info.last_commit);
    out.key("collections").value(info.collections);
    out.key("points").value(info.points);
    out.key("background").begin_object();
    out.key("paused").value(info.background_paused);
    out.key("flushes_started").value(info.flushes_started);
    out.key("flushes_done").value(info.flushes_done);
    out.key("compactions_started").value(info.compactions_started);
    out.key("compactions_done").value(info.compactions_done);
    out.key("vectors_flushed").value(info.vectors_flushed);
    out.key("vectors_compacted").value(info.vectors_compacted);
    out.key("merges_started").value(info.compactions_started);  // deprecated
    out.key("merges_done").value(info.compactions_done);        // deprecated
    out.key("vectors_merged").value(info.vectors_compacted);    // deprecated
    out.key("points_purged").value(info.points_purged);
    out.key("graphs_started").value(info.graphs_started);
    out.key("graphs_done").value(info.graphs_done);
    out.key("vectors_linked").value(info.vectors_linked);
    out.key("graph_vectors").value(info.graph_vectors);
    out.key("graph_vectors_linked").value(info.graph_vectors_linked);
    out.key("failures").value(info.background_failures);
    out.key("error").value(std::string_view(info.background_error));
    out.end_object();
    out.key("file_bytes").value(info.file_bytes);
    out.key("log_bytes").value(info.log_bytes);
    out.key("heap_bytes").value(info.heap_bytes);
    out.key("mapped_bytes").value(info.mapped_bytes);
    out.key("cache").begin_object();
    out.key("bytes").value(info.cache_bytes);
    out.key("hits").value(info.cache_hits);
    out.key("misses").value(info.cache_misses);
    if (const uint64_t lookups = info.cache_hits + info.cache_misses; lookups != 0) {
        out.key("hit_rate")
            .value(static_cast<float>(info.cache_hits) / static_cast<float>(lookups));
    }
    out.end_object();
    out.key("discarded_log_bytes").value(info.discarded_log_bytes);
    out.key("recovered_tail_bytes").value(info.discarded_log_bytes);  // deprecated
    out.end_object();
}

namespace {

void write_stage(const ExplainReply::Stage& stage, JsonWriter& out) {
    out.begin_object().key("method").value(std::string_view(stage.method));
    out.key("candidates").value(stage.candidates);
    out.key("found").value(stage.found);
    out.key("time").value(stage.time_s);
    if (!stage.inputs.empty()) {
        out.key("inputs").begin_array();
        for (const ExplainReply::Stage& each : stage.inputs) write_stage(each, out);
        out.end_array();
    }
    out.end_object();
}

}  // namespace

void write_explain(const ExplainReply& reply, JsonWriter& out) {
    out.begin_object();
    out.key("points").value(reply.points);
    out.key("matches_min").value(reply.matches_min);
    out.key("surely").value(reply.matches_min);  // deprecated
    out.key("matches_max").value(reply.matches_max);
    out.key("possibly").value(reply.matches_max);  // deprecated
    out.key("reads_payloads").value(reply.matches_min != reply.matches_max);
    out.key("search").value(std::string_view(reply.search));
    if (reply.recall) out.key("recall").value(*reply.recall);
    out.key("conditions").begin_array();
    for (const ExplainReply::Condition& each : reply.conditions) {
        out.begin_object();
        out.key("condition").value(std::string_view(each.place));
        out.key("about").value(std::string_view(each.about));
        out.key("index");
        if (each.index) {
            out.value(request::field_kind_name(*each.index));
            out.key("min").value(each.min);
            out.key("expected").value(each.expected);
            out.key("max").value(each.max);
        } else {
            out.null();
        }
        out.key("matches_min").value(each.matches_min);
        out.key("surely").value(each.matches_min);  // deprecated
        out.key("matches_max").value(each.matches_max);
        out.key("possibly").value(each.matches_max);  // deprecated
        out.end_object();
    }
    out.end_array();
    if (reply.stage) {
        out.key("stage");
        write_stage(*reply.stage, out);
    }
    out.end_object();
}

}  // namespace grape::reply
