// Sends a backup to a handle that was opened with a URL, file by file. Thread-safe.
#pragma once

#include <string>

#include "net/server/call/services.h"

namespace grape::net::server {

// Passes the messages with the parts of the files to `send`. An empty `collection` means all.
base::Status send_backup(call::Services& services, const std::string& collection,
                         const snapshots::Sink& send);

}  // namespace grape::net::server
