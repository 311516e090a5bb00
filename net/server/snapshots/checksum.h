// The checksums of snapshots: SHA-256, in hexadecimal. Thread-safe: no shared state.
#pragma once

#include <string>
#include <string_view>

#include "storage/directory/snapshot_file.h"

namespace grape::net::server::snapshots {

using Sink = storage::directory::ByteSink;
using storage::directory::read_parts;

std::string sha256_of(std::string_view bytes);
// Writes what `source` passes to its sink to a new file, and returns its checksum.
base::Result<std::string> write_with_checksum(
    base::File& file, const std::function<base::Status(const Sink&)>& source);

}  // namespace grape::net::server::snapshots
