// Connects a session with a server or a cluster. The link sends each operation to one of the
// addresses, and after a failure to the next one.
//
// Invariant: all attempts of a call have the same number, by which the server applies a write once.
// Thread-safe.
#pragma once

#include <memory>

#include "capi/include/grape/grape.h"
#include "capi/remote/url.h"
#include "capi/shared/link.h"

namespace grape::capi::remote {

// Tries each address once, until one answers and accepts the key. Uses the durability, the flag
// GRAPE_OPEN_READ_ONLY and the transport of `options`.
base::Result<std::unique_ptr<shared::Link>> connect(Url url, const grape_open_options& options);

}  // namespace grape::capi::remote
