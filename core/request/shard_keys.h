// How a collection with `sharding_method: custom` stores its shard keys (docs/formats/keys.md).
//
// It is an ordinary collection. Each key has a *tag*, which is part of the ids of its points and a
// value in their payloads. So keys can use the same ids, and a filter selects their points.
// Thread-safe: pure functions.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/json.h"
#include "core/payload/point_id.h"

namespace grape::request {

inline constexpr std::string_view kShardKeyField = "_shard_key";
// With a tag after it, the name of a member of `qdrant_settings`: the options of that key.
inline constexpr std::string_view kShardKeySetting = "shard_key:";

struct ShardKeys {
    std::vector<std::string> tags;  // sorted
    bool has_own_shards = false;    // the points of a key are deleted with it
};
using ShardKeysPtr = std::shared_ptr<const ShardKeys>;

// Returns null unless these `qdrant_settings` have `sharding_method: custom`.
ShardKeysPtr shard_keys_in(const base::JsonValue& settings);

// A key is a string or a whole number. Errors begin with `field`.
base::Result<std::string> tag_of(const base::JsonValue& key, std::string_view field);
base::JsonValue key_of(std::string_view tag);

// Stored ids sort by their ids first. With an empty tag, the result is before those of all keys.
base::Result<payload::PointId> stored_id(const payload::PointId& id, std::string_view tag);
// Returns an id that is after those of all keys with the same id as `stored`, and before all
// others.
payload::PointId after_stored_id(const payload::PointId& stored);
// Returns an empty text if this is not a stored id.
std::string_view tag_in(const payload::PointId& stored);
// Returns other ids unchanged.
payload::PointId plain_id(const payload::PointId& stored);

}  // namespace grape::request
