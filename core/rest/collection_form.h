// Describes a collection as Qdrant does: with the settings that its clients require, and with
// optional settings only if they were given. Older clients refuse members that they do not know.
// Thread-safe: a pure function.
#pragma once

#include "core/base/json.h"
#include "core/reply/replies.h"

namespace grape::rest {

// Returns the member `result` of GET /collections/{name}.
base::JsonValue collection_result(const reply::CollectionInfo& info);

}  // namespace grape::rest
