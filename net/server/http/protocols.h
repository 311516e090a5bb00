// The versions of HTTP, as protocols for connections. Each passes its requests to the handler of
// `site`. Thread-safe: a protocol shares only `site` with others.
#pragma once

#include <memory>

#include "net/server/http/exchange.h"
#include "net/transport/protocol.h"

namespace grape::net::server::http {

// Speaks HTTP/2 if the client starts with its preface, otherwise HTTP/1.1.
std::unique_ptr<transport::Protocol> make_http(Site& site, transport::Peer peer);
std::unique_ptr<transport::Protocol> make_http1(Site& site, transport::Peer peer);
std::unique_ptr<transport::Protocol> make_http2(Site& site, transport::Peer peer);

}  // namespace grape::net::server::http
