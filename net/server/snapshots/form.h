// Extracts a snapshot from a body of the type multipart/form-data (RFC 7578) while it arrives.
// Thread-safe: no shared state.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "net/server/snapshots/checksum.h"

namespace grape::net::server::snapshots {

// Returns the next part of a body, "" at its end, or nothing if the client has left.
using ReadBody = std::function<std::optional<std::string>()>;

// Passes the content of the field `snapshot` to `sink`. Does not read the rest of the body.
base::Status read_form(std::string_view content_type, const ReadBody& read, const Sink& sink);

}  // namespace grape::net::server::snapshots
