// Deletes the parts of a cluster's archive that no moment needs any more. Within a part, its writer
// lets old moments expire. Thread-safe: no shared state.
#pragma once

#include "net/cluster/catalogue.h"
#include "storage/objects/object_store.h"

namespace grape::net::cluster::gateway {

// A part has *ended* if its shard is gone, or another part is ahead of it. The first call that
// sees this notes the time in the part, and a call after `keep_ms` deletes it; 0: as its head says.
// Returns whether the caller's own part of the list has ended, which is left alone.
base::Result<bool> delete_unneeded_parts(const std::string& address, uint64_t keep_ms,
                                         const Catalogue& catalogue, const std::string& own_part,
                                         const storage::objects::Stop& stop);

}  // namespace grape::net::cluster::gateway
