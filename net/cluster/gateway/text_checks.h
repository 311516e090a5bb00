// Applies strict mode to a request before its texts become vectors, as Database::check_allowed()
// does in one database. It takes no tokens. Thread-safe: it blocks until a shard has replied.
#pragma once

#include "net/cluster/gateway/context.h"

namespace grape::net::cluster::gateway {

// Only the errors of strict mode are certain to be those of the request with its vectors.
base::Status check_with_texts(host::Host& host, const request::Request& request,
                              Consistency& consistency);

}  // namespace grape::net::cluster::gateway
