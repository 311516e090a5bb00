// Runs the writes of points in a collection with regions, where an id does not tell the shard.
// An upsert can move a point: see repair/one_copy.h.
// Not thread-safe: uses the context of `shards`.
#pragma once

#include "net/cluster/gateway/sharded.h"

namespace grape::net::cluster::gateway {

// Returns false for the writes that go to all shards unchanged.
bool depends_on_regions(const request::RequestBody& body);
// Adds the replies to `sum`.
base::Status write_in_regions(const Sharded& shards, const request::RequestBody& body,
                              std::optional<reply::WriteReply>& sum);
// Leaves one copy of each of these points, or else of all. Returns the
// number of points that had several.
base::Result<uint64_t> delete_extra_copies(host::Host& host, const std::string& collection,
                                           const std::optional<std::vector<payload::PointId>>& ids);

}  // namespace grape::net::cluster::gateway
