// Makes a working cluster of the nodes that have survived the loss of a majority. All survivors are
// stopped, and one of them makes the new catalogue from the remains of all (host/founding.h).
//
// The catalogue gets a new metadata group, and a new cluster id, which shuts the lost nodes out. In
// a shard without a majority, the replica with the best log continues as the only voter, and adds
// the others again. Thread-safe: pure functions.
#pragma once

#include "net/cluster/events.h"

namespace grape::net::cluster {

// These two structs are sent: see codec.h.
struct ReplicaRemains {
    uint64_t term = 0;                       // of its header
    uint64_t last_term = 0, last_index = 0;  // of its log
    uint64_t snapshot_index = 0, applied = 0;
    Replicas voters;             // in its last configuration
    uint64_t last_write_ms = 0;  // the wall time of the last write in its log; 0: not known
};

struct Remains {
    NodeId node = 0;
    Catalogue catalogue;                          // with the entries that may not be committed
    uint64_t committed_index = 0, last_term = 0;  // of the metadata group
    std::map<ReplicaId, ReplicaRemains> replicas;
};

// What may be missing in a shard.
struct Loss {
    GroupId group = 0;
    bool is_total = false;       // otherwise only writes that the survivors had not got
    uint64_t last_write_ms = 0;  // as in ReplicaRemains
};

struct Revival {
    Catalogue catalogue;
    bool may_lack_changes = false;  // of the catalogue
    std::vector<Loss> losses;
};

Remains remains_of(const StoredNode& stored);
const Catalogue& newest_catalogue(const std::vector<Remains>& all);
// The nodes of newest_catalogue() without remains count as lost.
Revival revive(const std::vector<Remains>& all, uint64_t cluster_id);
// Changes the logs of a stopped node as its catalogue demands after a revival. Returns what must be
// stored before the node starts. Does nothing if that is done already.
Batch follow_revival(StoredNode& stored);

}  // namespace grape::net::cluster
