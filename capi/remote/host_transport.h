// Sends requests through the function that a program has set as `transport`, instead of libcurl.
// Thread-safe if that function is.
#pragma once

#include "capi/include/grape/grape.h"
#include "core/http_client/client.h"

namespace grape::capi::remote {

// Does not call `request.waiting`; the function asks grape_is_stopped() instead.
http_client::Response send_by_host(grape_transport_fn transport, void* ctx,
                                   const http_client::Request& request);

}  // namespace grape::capi::remote
