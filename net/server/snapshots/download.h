// Downloads a snapshot by HTTP or HTTPS. Thread-safe: no shared state.
#pragma once

#include <string>

#include "net/server/snapshots/checksum.h"

namespace grape::net::server::snapshots {

// `api_key` is sent in the header api-key unless it is empty. Returns Code::invalid if the download
// fails.
base::Status download(const std::string& url, const std::string& api_key, const Sink& sink);

}  // namespace grape::net::server::snapshots
