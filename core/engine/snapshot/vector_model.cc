#include "core/engine/snapshot/vector_model.h"

namespace grape::engine::snapshot {

using base::Status;

Status check_model(const Collection& collection, uint32_t number, const std::string* model) {
    const storage::VectorRecord& vector = collection.vector(number);
    if (model == nullptr || vector.model.empty() || vector.model == *model) return {};
    return Status::make_invalid("vector '", vector.name, "' of collection '", collection.name(),
                                "' has texts of the model '", vector.model, "', not '", *model,
                                "'");
}

Status name_model(Status error, const std::string* model) {
    if (model == nullptr) return error;
    return Status(error.code(), base::cat(error.message(), " (from model '", *model, "')"))
        .with_cause(error.cause());
}

}  // namespace grape::engine::snapshot
