// Shows the shards of a collection in the archive of a cluster as one source of a restore.
// Thread-safe: no shared state.
#pragma once

#include "core/engine/cluster_archive.h"
#include "core/engine/restore_source.h"

namespace grape::engine::archive {

// The shards are opened one at a time, with `source` apart from its path. Its logger gets the
// warnings.
base::Result<SourceCollection> merge_shards(ClusterArchive& archive, const OpenOptions& source,
                                            const std::string& name,
                                            const std::function<base::Status()>& check);
// Fails if the list of collections may be incomplete, unless the address accepts less.
base::Result<std::vector<std::string>> collection_names(ClusterArchive& archive,
                                                        const std::string& key);

}  // namespace grape::engine::archive
