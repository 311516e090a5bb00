// Answers the routes that describe shards and segments of Qdrant: /telemetry and
// /collections/{name}/optimizations. A collection appears as one shard with one segment.
// Members that Grape does not measure are left out.
// Thread-safe: no shared state.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/base/json.h"
#include "core/rest/rest.h"

namespace grape::rest {

HttpReply telemetry(const Match& match, const Execute& execute);
HttpReply optimizations(const Match& match, const Execute& execute);

// Returns `details_level` of a request for telemetry. An anonymous report has no details.
uint64_t details_level(const Match& match);
// Returns the member `result` of telemetry(), which a server extends.
base::Result<base::JsonValue> database_telemetry(uint64_t level, const Execute& execute);

// Returns all collections with their names, or none if there are more than 1,000: describing a
// collection loads it. Leaves out those that cannot be read, such as one that was just deleted.
std::vector<std::pair<std::string, reply::CollectionInfo>> describe_collections(
    const Execute& execute);

}  // namespace grape::rest
