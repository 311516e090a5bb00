// Restores a collection or a shard of a cluster from a temporary database. The points are written
// to a staged collection, and one change of the catalogue puts that in the place of the old data.
// So a restore that fails changes nothing, and needs no replica of what it replaces.
// Thread-safe: the functions block the calling thread.
#pragma once

#include "net/cluster/gateway/gateway.h"
#include "net/cluster/gateway/temporary.h"

namespace grape::net::cluster::gateway {

// Creates or replaces a collection by the one with the same name that `fill` writes, and adds the
// aliases that are free.
base::Status restore_collection(host::Host& host, const Defaults& defaults, const std::string& name,
                                engine::IfExists if_exists, const UseDatabase& fill);
// Copies the points of one moment, as a snapshot and its restore would.
base::Status copy_collection(host::Host& host, const Defaults& defaults,
                             const request::CopyCollection& request);
// Moves the collections of the single server that has become this node into the cluster, and
// deletes its database. Does nothing if there is none.
base::Status take_over_database(host::Host& host, const Defaults& defaults);
// Replaces the points of a shard by those that `fill` writes.
base::Status restore_shard(host::Host& host, const std::string& name, uint64_t shard_id,
                           const UseDatabase& fill);

}  // namespace grape::net::cluster::gateway
