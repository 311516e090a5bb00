// A snapshot file is a closed database in one tar file (docs/formats/snapshot.md). It is read in
// place, which needs the positions of its members, and on devices that have no library for tar.
// Thread-safe: no shared state.
#pragma once

#include <functional>
#include <string_view>

#include "core/base/file.h"

namespace grape::storage::directory {

// Whether the place is a regular file, or one with "?offset=N" after its name.
bool names_snapshot_file(std::string_view place);
// Returns the directory of the database in such a place. Returns Code::invalid if that is no
// complete tar file, or has anything but the files of a database. Messages call it `title`.
base::Result<base::Path> open_snapshot_file(const std::string& place, const std::string& title);

using ByteSink = std::function<base::Status(std::string_view part)>;
// Passes the whole file to `sink`, part by part.
base::Status read_parts(const base::File& file, const ByteSink& sink);
// Passes the snapshot file of a closed database to `sink`.
base::Status pack_directory(const base::Path& directory, const ByteSink& sink);

}  // namespace grape::storage::directory
