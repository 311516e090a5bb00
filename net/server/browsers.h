// The rules for requests that web pages send. Thread-safe: pure functions.
#pragma once

#include "net/server/http/message.h"
#include "net/server/settings/settings.h"

namespace grape::net::server {

// A server without a key trusts all programs on its machine. A browser is one of them, but it runs
// the scripts of any site. Returns whether the request comes from such a script.
bool is_forged_by_page(const http::Head& head, const settings::Settings& settings);
// Returns the headers that allow pages of all sites to send the request and read its response.
http::Headers cors_headers(const http::Head& head);

}  // namespace grape::net::server
