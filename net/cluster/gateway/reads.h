// Runs the reads of points that need no ranking, and merges the replies of the shards.
// Not thread-safe: uses the context of `shards`.
#pragma once

#include "net/cluster/gateway/sharded.h"

namespace grape::net::cluster::gateway {

// A point, with the number of its shard. It has several copies while it moves to another region.
using Copies = std::vector<std::pair<size_t, reply::ReplyPoint>>;

// These two replace the name of the collection in the request. The first has a result for each id.
base::Result<std::vector<Copies>> find_copies(const Sharded& shards, request::GetPoints request);
base::Result<reply::PointsReply> read(const Sharded& shards, request::GetPoints request);
// These are for several shards. The request must use their name().
base::Result<reply::ScrollReply> read(const Sharded& shards, const request::ScrollPoints& request);
base::Result<reply::CountReply> read(const Sharded& shards, const request::CountPoints& request);
base::Result<reply::FacetReply> read(const Sharded& shards, request::FacetPoints request);
base::Result<reply::NumbersReply> read(const Sharded& shards, const request::FacetNumbers& request);

// Returns whether `a` comes first: by the values of `order` if it is not null, then by id.
bool is_ordered_before(const reply::ReplyPoint& a, const reply::ReplyPoint& b,
                       const request::OrderBy* order);

}  // namespace grape::net::cluster::gateway
