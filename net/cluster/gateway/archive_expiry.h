// Deletes the parts of a cluster's archive that no moment needs any more. Within a part, its writer
// lets old moments expire. Thread-safe: no shared state.
#pragma once

#include "net/cluster/catalogue.h"
#include "storage/objects/object_store.h"

namespace grape::net::cluster::gateway {

struct PartExpiry {
    std::string address;
    uint64_t keep_ms = 0;  // 0: as each part says
    uint64_t ran_ms = 0;   // since the last call in this process, by the monotonic clock
    std::string own_part;  // of the list; it is never deleted
};

// A part has *ended* if its shard is gone, or another part is ahead of it. So have the moments of
// the database from which the cluster has grown. The calls count the time since then in the part,
// and delete it after `keep_ms`. Returns whether the caller's own part has ended.
base::Result<bool> delete_unneeded_parts(const PartExpiry& expiry, const Catalogue& catalogue,
                                         const storage::objects::Stop& stop);

}  // namespace grape::net::cluster::gateway
