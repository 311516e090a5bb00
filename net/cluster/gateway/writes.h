// Runs the writes to the shards of a collection. Each shard gets the points whose ids belong to it.
// Not thread-safe: uses the context.
#pragma once

#include "net/cluster/gateway/sharded.h"

namespace grape::net::cluster::gateway {

// Runs a write of points, a batch of them, or a change of payload indexes or named vectors.
base::Result<reply::ReplyBody> write(const Context& context, request::RequestBody body);
// The part for each shard is atomic. The body must use the name() of the shards.
base::Result<reply::WriteReply> write_to(const Sharded& shards, const request::RequestBody& body);
// Asks the shard that write_to() would ask whether strict mode allows the write.
base::Status check_write(const Sharded& shards, const request::RequestBody& body);
// Adds the replies to `sum`. A part that a split has refused is sent again, to the shards that have
// its slots then.
base::Status send_parts(const Sharded& shards, const Sharded::Parts& parts,
                        std::optional<reply::WriteReply>& sum);

}  // namespace grape::net::cluster::gateway
