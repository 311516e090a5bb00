// Deletes the parts of a cluster's archive that no moment needs any more. Within a part, its writer
// lets old moments expire. Thread-safe: no shared state.
#pragma once

#include "net/cluster/catalogue.h"
#include "storage/objects/object_store.h"

namespace grape::net::cluster::gateway {

// A part has *ended* if its shard is gone, or another part is ahead of it. The first call that
// sees this notes the time in the part, and a call after `keep` deletes it.
base::Status delete_unneeded_parts(const std::string& address, const Catalogue& catalogue,
                                   const storage::objects::Stop& stop);

}  // namespace grape::net::cluster::gateway
