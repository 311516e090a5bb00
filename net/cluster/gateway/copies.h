// Copies collections between a cluster and a temporary database, for snapshots. The points are read
// and written like those of a client, so the number of shards does not matter.
// Thread-safe: the functions block the calling thread.
#pragma once

#include "net/cluster/gateway/gateway.h"

namespace grape::net::cluster::gateway {

using UseDatabase = std::function<base::Status(engine::Database&)>;

// Copies one shard, a collection, or all collections and aliases, and passes the copy to `use`. The
// points are those of one moment.
base::Status copy_out(host::Host& host, const std::optional<std::string>& collection,
                      std::optional<uint64_t> shard_id, const UseDatabase& use);
// Creates a collection from the one with the same name that `fill` writes. Returns Code::exists if
// the name is in use. After other errors, it tries to delete the incomplete collection.
base::Status copy_in(host::Host& host, const Defaults& defaults, const std::string& collection,
                     const UseDatabase& fill);
// Replaces the points of a shard by those that `fill` writes. This is not atomic.
base::Status copy_into_shard(host::Host& host, const std::string& collection, uint64_t shard_id,
                             const UseDatabase& fill);

}  // namespace grape::net::cluster::gateway
