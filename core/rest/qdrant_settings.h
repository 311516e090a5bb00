// The settings of Qdrant's collections that Grape does not need, such as `on_disk_payload`.
// Applications read them back, so they are checked here and stored in `qdrant_settings` of the
// collection or its vectors. collection_form.h reports them. Thread-safe: pure functions.
#pragma once

#include <cstdint>

#include "core/request/request.h"
#include "core/rest/call.h"

namespace grape::rest {

// These move the settings from the body to the other members of the call.
base::Status convert_new_collection(Call& call);
base::Status convert_collection_update(Call& call);
base::Status convert_new_vector(Call& call);
// Adds the settings to the request that was decoded from the call.
void attach_settings(const Call& call, request::RequestBody& body);

// Whether the settings of a vector ask for `turbo4`, `turbo8` or `turbo16`.
bool has_turbo_datatype(const base::JsonValue& vector);

enum class SettingsOf : uint8_t { collection, vector, sparse_vector, hnsw, optimizers, wal };
// Returns the members that clients of Qdrant know, or an empty object if one of them is invalid.
// Grape's other interfaces store settings without checking them.
base::JsonValue valid_settings(SettingsOf kind, const std::optional<base::JsonValue>& stored);

}  // namespace grape::rest
