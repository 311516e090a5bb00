// Writes information about collections, the database and query plans as JSON.
#include "core/reply/json_parts.h"
#include "core/request/bm25_options.h"
#include "core/request/field_schema.h"

namespace grape::reply {

using base::JsonWriter;

namespace {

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
    out.key("memory").value(request::placement_name(params.memory));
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

}  // namespace

void write_json(const request::CollectionConfig& config, JsonWriter& out) {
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
            const std::string_view model = request::without_version(params.model);
            if (!model.empty()) out.key("model").value(model);
            if (model == request::kBm25)
                out.key("token_version").value(uint64_t{params.model == model ? 1U : 2U});
            if (const auto options = request::reported_bm25_options(params))
                out.key("options").value(*options);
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
    if (config.result_cache_bytes)
        write_json(*config.result_cache_bytes, out.key("result_cache_bytes"));
    if (config.is_small) out.key("small").value(*config.is_small);
    if (config.vector_index) {
        out.key("vector_index")
            .value(request::kVectorIndexNames[static_cast<size_t>(*config.vector_index)]);
    }
    out.end_object();
}

void write_json(const CollectionInfo::FieldInfo& in, JsonWriter& out) {
    out.begin_object();
    out.key("data_type").value(request::field_kind_name(in.schema.kind));
    out.key("params").value(request::reported_schema_json(in.schema));
    out.key("points").value(in.points);
    if (in.schema.automatic) out.key("automatic").value(true);
    out.end_object();
}

void write_json(const CollectionNames& in, JsonWriter& out) {
    out.begin_object().key("collections").begin_array();
    for (const std::string& name : in.names)
        out.begin_object().key("name").value(name).end_object();
    out.end_array().end_object();
}

void write_json(const Alias& alias, JsonWriter& out) {
    out.begin_object().key("alias_name").value(alias.first);
    out.key("collection_name").value(alias.second).end_object();
}

void write_optimizer_status(const CollectionInfo& info, JsonWriter& out) {
    info.background_error.empty()
        ? out.value("ok")
        : out.begin_object().key("error").value(info.background_error).end_object();
}

void write_history_hash(const CollectionInfo& info, JsonWriter& out) {
    out.value(hex(info.history_hash));
}

void write_hit_rate(const DatabaseInfoReply& info, JsonWriter& out) {
    write_hit_rate(ResultCacheInfo{0, info.cache_hits, info.cache_misses}, out);
}

void write_hit_rate(const ResultCacheInfo& cache, JsonWriter& out) {
    if (const uint64_t lookups = cache.hits + cache.misses; lookups != 0)
        out.key("hit_rate").value(static_cast<float>(cache.hits) / static_cast<float>(lookups));
}

void write_reads_payloads(const ExplainReply& plan, JsonWriter& out) {
    out.value(plan.matches_min != plan.matches_max);
}

void write_estimate(const ExplainReply::Condition& condition, JsonWriter& out) {
    if (!condition.index) return static_cast<void>(out.key("index").null());
    out.key("index").value(request::field_kind_name(*condition.index));
    out.key("min").value(condition.min).key("expected").value(condition.expected);
    out.key("max").value(condition.max);
}

}  // namespace grape::reply
