// Copies shards of a cluster into a temporary database, for snapshots. The points are read and
// written like those of a client, so the number of shards does not matter.
// Thread-safe: the function blocks the calling thread.
#pragma once

#include "net/cluster/gateway/gateway.h"
#include "net/cluster/gateway/temporary.h"

namespace grape::net::cluster::gateway {

// Copies one shard, a collection, or all collections and aliases, and passes the copy to `use`. The
// points are those of one moment.
base::Status copy_out(host::Host& host, const std::optional<std::string>& collection,
                      std::optional<uint64_t> shard_id, const UseDatabase& use);

// Returns what the shards of a collection do not know about it (docs/formats/archive.md#clusters).
base::Result<base::JsonValue> describe_for_archive(host::Host& host, const std::string& name);

}  // namespace grape::net::cluster::gateway
