// Qdrant's routes about the shards of a collection. Thread-safe: no shared state.
#pragma once

#include "core/base/json.h"
#include "net/cluster/host/host.h"

namespace grape::net::server::cluster {

base::Result<base::JsonValue> describe_shards(const net::cluster::View& view,
                                              const std::string& name);
// Returns nothing for the operations on shard keys, which a single server has too.
std::optional<base::Status> change_shard(net::cluster::host::Host& host, const std::string& name,
                                         std::string_view body);

}  // namespace grape::net::server::cluster
