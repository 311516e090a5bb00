#include "core/engine/snapshot/vector_model.h"

#include "core/payload/payload.h"
#include "core/request/bm25_names.h"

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

}  // namespace grape::engine::snapshot
