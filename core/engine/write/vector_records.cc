#include "core/engine/write/vector_records.h"
#include "core/request/bm25_names.h"

namespace grape::engine::write {

using vector::VectorKind;

namespace {

std::string_view kind_name(VectorKind kind) {
    return kind == VectorKind::dense ? "dense" : kind == VectorKind::multi ? "multi" : "sparse";
}

}  // namespace

std::string encode_setting(const base::JsonValue& setting) {
    return setting.is(base::JsonKind::null) ? std::string()
                                            : payload::encode_payload_value(setting);
}

storage::VectorRecord vector_record(const request::VectorParams& vector) {
    storage::VectorRecord record;
    record.name = vector.name;
    record.kind = vector.multi ? VectorKind::multi : VectorKind::dense;
    record.size = vector.size;
    record.distance = vector.distance;
    record.datatype = vector.datatype;
    record.placement = vector.memory;
    record.model = vector.model;
    if (vector.quantization_config)
        record.quantization = encode_setting(*vector.quantization_config);
    if (vector.qdrant_settings) record.qdrant_settings = encode_setting(*vector.qdrant_settings);
    return record;
}

storage::VectorRecord vector_record(const request::SparseVectorParams& vector) {
    storage::VectorRecord record;
    record.name = vector.name;
    record.kind = VectorKind::sparse;
    record.distance = vector::Distance::dot;
    record.idf = vector.idf;
    record.model = vector.model;
    if (vector.qdrant_settings) record.qdrant_settings = encode_setting(*vector.qdrant_settings);
    return record;
}

std::vector<storage::VectorRecord> vector_records(const request::CollectionConfig& config) {
    std::vector<storage::VectorRecord> out;
    for (const request::VectorParams& vector : config.vectors) {
        out.push_back(vector_record(vector));
    }
    for (const request::SparseVectorParams& vector : config.sparse_vectors) {
        out.push_back(vector_record(vector));
    }
    for (uint32_t i = 0; i < out.size(); ++i) out[i].id = i;
    return out;
}

std::string difference(const storage::VectorRecord& existing, const storage::VectorRecord& wanted) {
    const auto differs = [](std::string_view what, const auto& is, const auto& not_this) {
        return base::cat(" has ", what, " ", is, ", not ", not_this);
    };
    if (existing.kind != wanted.kind) {
        return differs("kind", kind_name(existing.kind), kind_name(wanted.kind));
    }
    if (existing.size != wanted.size) return differs("size", existing.size, wanted.size);
    if (existing.distance != wanted.distance) {
        return differs("distance", vector::distance_name(existing.distance),
                       vector::distance_name(wanted.distance));
    }
    // Earlier versions stored floats for packed types, and kept the name among Qdrant's settings.
    const bool was_asked_alike = vector::is_packed(wanted.datatype) &&
                                 !wanted.qdrant_settings.empty() &&
                                 existing.qdrant_settings == wanted.qdrant_settings;
    if (existing.datatype != wanted.datatype && !was_asked_alike) {
        return differs("datatype", vector::datatype_name(existing.datatype),
                       vector::datatype_name(wanted.datatype));
    }
    if (existing.idf != wanted.idf) {
        return differs("modifier", existing.idf ? "idf" : "none", wanted.idf ? "idf" : "none");
    }
    const std::string_view model = request::without_version(existing.model),
                           wanted_model = request::without_version(wanted.model);
    if (!wanted.model.empty() && model != wanted_model) {
        return differs("model", base::cat("'", model, "'"), base::cat("'", wanted_model, "'"));
    }
    return {};
}

}  // namespace grape::engine::write
