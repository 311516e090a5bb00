// Writes tar files, by libarchive, and computes checksums. Thread-safe: no shared state.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.h"

namespace grape::net::server::snapshots {

// Writes the content of `directory` to a new file and syncs it. Returns the SHA-256 of the file.
base::Result<std::string> write_archive(const std::string& directory, const std::string& path);
// Returns the SHA-256 in hexadecimal.
std::string sha256_of(std::string_view bytes);

}  // namespace grape::net::server::snapshots
