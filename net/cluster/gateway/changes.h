// Reads the change feeds of all shards of a collection as one. Not thread-safe: uses the context.
#pragma once

#include "net/cluster/gateway/context.h"

namespace grape::net::cluster::gateway {

base::Result<reply::ChangesReply> read_changes(const Context& context, request::GetChanges request);

}  // namespace grape::net::cluster::gateway
