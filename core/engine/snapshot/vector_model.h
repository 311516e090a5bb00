// Each vector of a collection remembers the model of its texts, because vectors of different models
// cannot be compared. Thread-safe: pure functions.
#pragma once

#include <string>

#include "core/engine/snapshot/collection.h"

namespace grape::engine::snapshot {

// Returns the model that has computed the vector from a text, or null. `Input` is a
// request::VectorInput or a request::Example.
template <typename Input>
const std::string* model_of(const Input& input) {
    if (const auto* dense = std::get_if<request::VectorData>(&input)) return dense->model.get();
    if (const auto* sparse = std::get_if<request::SparseData>(&input)) return sparse->model.get();
    return nullptr;
}

// Returns an error if vector `number` of the collection has texts of another model. `model` may be
// null.
base::Status check_model(const Collection& collection, uint32_t number, const std::string* model);

// Returns its `qdrant_settings`, which also have the options of the model.
std::optional<base::JsonValue> settings_of(const storage::VectorRecord& vector);

// Adds the name of the model, which may be null, to the error about a vector that it has computed.
base::Status name_model(base::Status error, const std::string* model);

// Adds the models of vectors and their options. Only a shard that has had a text knows them.
void add_models(request::CollectionConfig& config, const request::CollectionConfig& from);

}  // namespace grape::engine::snapshot
