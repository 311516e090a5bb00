// Writes and unpacks tar files, by libarchive, and computes checksums. Thread-safe: no shared
// state.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "core/base/file.h"

namespace grape::net::server::snapshots {

// Writes the content of `directory` to a new file and syncs it. Returns the SHA-256 of the file.
base::Result<std::string> write_archive(const std::string& directory, const base::Path& path);
// Unpacks the files of a database into a new directory. Returns Code::invalid if the archive is
// damaged, is compressed, or contains anything else, such as links or other paths.
base::Status unpack_archive(const base::File& file, const std::string& directory);
// These return the SHA-256 in hexadecimal.
std::string sha256_of(std::string_view bytes);
base::Result<std::string> sha256_of(const base::File& file);

using Sink = std::function<base::Status(std::string_view part)>;
// Passes the whole file to `sink`, part by part.
base::Status read_parts(const base::File& file, const Sink& sink);

}  // namespace grape::net::server::snapshots
