// The commands of the metadata group that make shards, and the choice of their nodes.
// Thread-safe: pure functions. After an error, the catalogue must be discarded.
#pragma once

#include "net/cluster/commands.h"

namespace grape::net::cluster {

// Adds shards for all slots of a key, or of a collection without keys. `allowed` may be empty.
base::Status add_shards(Catalogue& catalogue, const AddCollection& command, const Shard& pattern,
                        const std::vector<NodeId>& allowed);
// Returns how many of the nodes are in the same zone as `node`. Nodes without a zone share none.
size_t count_in_zone(const Catalogue& catalogue, NodeId node, const std::vector<NodeId>& nodes);

base::Status run(Catalogue& catalogue, const AddShardKey& command);
base::Status run(Catalogue& catalogue, const RemoveShardKey& command);
base::Status run(Catalogue& catalogue, const AdvanceKey& command);
base::Status run(Catalogue& catalogue, const SplitShard& command);
base::Status run(Catalogue& catalogue, const AdvanceSplit& command);

}  // namespace grape::net::cluster
