// The routes that create, delete and list shard keys. Thread-safe: no shared state.
#pragma once

#include <optional>

#include "core/rest/routes.h"

namespace grape::rest {

HttpReply create_shard_key(const Match& match, const Execute& execute);
HttpReply delete_shard_key(const Match& match, const Execute& execute);
// Runs the two operations on shard keys. All others need a cluster.
HttpReply update_collection_cluster(const Match& match, const Execute& execute);

void write_shard_keys(const reply::CollectionInfo& info, base::JsonWriter& out);
// Describes each key as one shard. Returns nothing if the collection has no shard keys.
std::optional<HttpReply> describe_keyed_shards(const Match& match, const Execute& execute);

}  // namespace grape::rest
