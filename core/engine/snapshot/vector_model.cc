#include "core/engine/snapshot/vector_model.h"

#include "core/payload/payload.h"
#include "core/request/bm25_names.h"

#include "core/request/bm25_options.h"

namespace grape::engine::snapshot {

using base::Status;

Status check_model(const Collection& collection, uint32_t number, const std::string* model) {
    const storage::VectorRecord& vector = collection.vector(number);
    if (model == nullptr || vector.model.empty() || vector.model == *model) return {};
    const std::string_view stored = request::without_version(vector.model),
                           given = request::without_version(*model);
    const std::string name =
        base::cat("vector '", vector.name, "' of collection '", collection.name(), "'");
    if (stored == given)
        return Status::make_invalid(name, " was replaced during the request; try again");
    return Status::make_invalid(name, " has texts of the model '", stored, "', not '", given, "'");
}

std::optional<base::JsonValue> settings_of(const storage::VectorRecord& vector) {
    if (vector.qdrant_settings.empty()) return std::nullopt;
    return payload::decode_payload(payload::PayloadView(vector.qdrant_settings));
}

Status name_model(Status error, const std::string* model) {
    if (model == nullptr) return error;
    return Status(error.code(), base::cat(error.message(), " (from model '",
                                          request::without_version(*model), "')"))
        .with_cause(error.cause());
}

void add_models(request::CollectionConfig& config, const request::CollectionConfig& from) {
    for (request::VectorParams& vector : config.vectors) {
        for (const request::VectorParams& other : from.vectors) {
            if (other.name == vector.name && vector.model.empty()) vector.model = other.model;
        }
    }
    for (request::SparseVectorParams& vector : config.sparse_vectors) {
        for (const request::SparseVectorParams& other : from.sparse_vectors) {
            if (other.name != vector.name) continue;
            if (vector.model.empty()) vector.model = other.model;
            request::remember_bm25_options(vector.qdrant_settings,
                                           request::bm25_options_in(other.qdrant_settings));
        }
    }
}

}  // namespace grape::engine::snapshot
