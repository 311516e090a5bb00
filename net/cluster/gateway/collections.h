// Runs the requests about collections and aliases. Names and shards are in the catalogue; all other
// settings are in each shard. Not thread-safe: uses the context.
#pragma once

#include "net/cluster/gateway/centroid_learning.h"
#include "net/cluster/gateway/sharded.h"

namespace grape::net::cluster::gateway {

// For collections that do not set `shard_number` and `replication_factor`.
struct Defaults {
    uint32_t shards = 1;
    uint32_t replicas = 0;  // 0: three, or one on each node if there are fewer
};

using Body = base::Result<reply::ReplyBody>;

// Returns how many replicas a node may have.
uint64_t node_replicas_max();
// Returns a request for a new collection with these settings.
base::Result<request::CreateCollection> creation_like(const reply::CollectionInfo& info,
                                                      const std::string& name);

// If centroids place the points, they are learned from `sample`; by default, from the collection
// that the request names for this.
Body create_collection(const Context& context, const request::CreateCollection& request,
                       const Defaults& defaults, const Sample* sample = nullptr);
// Creates the staged collection of the context, with one shard that has as many replicas as `like`.
base::Status stage_shard(const Context& context, const request::CreateCollection& request,
                         const Shard& like);
Body run(const Context& context, const request::UpdateCollection& request);
Body run(const Context& context, const request::DeleteCollection& request);
Body run(const Context& context, const request::GetCollection& request);
Body run(const Context& context, const request::GetCollections& request);
Body run(const Context& context, const request::CollectionExists& request);
Body run(const Context& context, const request::UpdateAliases& request);
Body run(const Context& context, const request::GetAliases& request);
Body run(const Context& context, const request::DatabaseInfo& request);

// Replaces what the first shard has stored in `qdrant_settings` by what the catalogue says.
void describe_layout(const Sharded& shards, base::JsonValue& settings);

}  // namespace grape::net::cluster::gateway
