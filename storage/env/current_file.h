// CURRENT, the root file of a LevelDB store. LevelDB reads the name of its manifest from it. Grape
// adds the minimum size of that manifest and the number of the first log still needed. With these,
// recovery can distinguish a store that lost a file, or the end of one, from a store that is new or
// crashed. Layout: docs/formats/store_files.md.
//
// Invariants: before a file is removed, CURRENT is replaced by a version that does not need it.
//
// Not thread-safe: LevelDB calls these functions from one thread at a time.
#pragma once

#include <string>

#include "storage/env/env_context.h"

namespace grape::storage::env {

std::string manifest_name(uint64_t number);

// Returns Code::corrupt if CURRENT is damaged or does not name a manifest.
base::Result<StoreRoot> read_current(const EnvContext& context);

// Makes CURRENT refer to the manifest that LevelDB has just written.
base::Status switch_manifest(EnvContext& context);
// Call this before removing `file`. Replaces CURRENT if it may still depend on that file.
base::Status allow_removal(EnvContext& context, const FileName& file);
// Call this before the manifest grows. Replaces CURRENT if more keys were lost since it was
// written.
base::Status save_lost_ranges(EnvContext& context);
// Records that the store was closed cleanly. If the next open then finds that the end of the last
// log is missing, it reports damage. Without this record, it assumes an interrupted write. All
// files must be closed.
base::Status mark_closed(EnvContext& context);

}  // namespace grape::storage::env
