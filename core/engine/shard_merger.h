// Restores a collection from the archive of a cluster, by merging its shards.
// Thread-safe: no shared state.
#pragma once

#include "core/engine/cluster_archive.h"
#include "core/engine/database.h"

namespace grape::engine::archive {

// The shards are opened one at a time, with `source` apart from its path. Its logger gets the
// warnings.
base::Status merge_shards(ClusterArchive& archive, const OpenOptions& source, Database& target,
                          RestoreOptions options);

}  // namespace grape::engine::archive
