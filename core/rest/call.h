// A call of an operation of Grape, and the converters that make it from the bodies of Qdrant's
// routes. Thread-safe: pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "core/base/json.h"
#include "core/base/status.h"
#include "core/rest/json_tree.h"
#include "core/rest/result_form.h"

namespace grape::rest {

struct Call {
    std::string_view operation;  // its name in docs/requests.md
    base::JsonValue body;        // an object
    ResultForm result = ResultForm::unchanged;
    // For `qdrant_settings` in the request, which JSON cannot set: see qdrant_settings.h.
    base::JsonValue collection_settings = {};
    base::JsonValue vector_settings = base::JsonValue::make_object();  // by the name of the vector
};

// GET /points/{id}: changes {"id": "7"} to the ids of get_points.
base::Status convert_point_id(Call& call);
// These remove what Qdrant ignores, such as payloads in update_vectors.
base::Status convert_vector_update(Call& call);
base::Status convert_batch(Call& call);
base::Status convert_new_index(Call& call);
// Qdrant accepts `vectors` for `vector`.
base::Status convert_vector_deletion(Call& call);
// The others are for routes of older versions of Qdrant. These name a vector as {"vector":
// {"name": "image", "vector": [0.1, 0.2]}} and accept `top` for `limit`. They also convert batches.
base::Status convert_search(Call& call);
base::Status convert_recommendation(Call& call);
base::Status convert_discovery(Call& call);

}  // namespace grape::rest
