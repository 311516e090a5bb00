// Copies a database of version 0.1 to a new one in the current format. Thread-safe.
//
// Points keep their rows, their versions and the bytes of their vectors and payloads. The copy has
// no derived files: its first flush writes row files and payload indexes.
#pragma once

#include <map>
#include <string>

#include "core/base/path.h"
#include "core/engine/old_data/digest.h"

namespace grape::engine::old_data {

using Digests = std::map<std::string, Digest>;  // by name of the collection

// Creates the directory `to`. Returns the digests of the original, which is not changed.
base::Result<Digests> convert(const base::Path& from, const base::Path& to, uint64_t database_id);

}  // namespace grape::engine::old_data
