// Makes a search independent of the shard that runs it: replaces the ids of its examples by their
// vectors, which may be in other shards or collections. Not thread-safe: uses the context.
#pragma once

#include "net/cluster/gateway/sharded.h"

namespace grape::net::cluster::gateway {

// Also replaces the name of the collection. Leaves the ids if one shard has everything.
base::Status resolve_examples(const Context& context, const Sharded& shards,
                              request::QueryPoints& search);

// Either filter may be null.
request::FilterPtr both(const request::FilterPtr& first, const request::FilterPtr& second);
// Returns a filter for the points with these ids, or for all others.
request::FilterPtr filter_of_ids(std::vector<payload::PointId> ids, bool excludes);

}  // namespace grape::net::cluster::gateway
