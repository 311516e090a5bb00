// What the leaders of a cluster tell its archive about the last write of each shard, so that a
// restore knows whether the parts have it (docs/formats/archive.md#clusters).
// Thread-safe: no shared state.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "storage/objects/object_store.h"

namespace grape::storage::archive {

// No write after the entry `index` of a shard's log was acknowledged until that time.
struct LastWrite {
    uint64_t index = 0, until_ms = 0;
    bool is_final = false;       // the shard was deleted then
    uint64_t overdue_index = 0;  // a sender that works has sent this entry
};

// Of one node.
struct LastWrites {
    uint64_t written_ms = 0, next_ms = 0;  // the second is 0 if the node has stopped
    std::map<uint64_t, LastWrite> shards = {};
};

std::string last_writes_name(uint64_t node);
std::string encode_last_writes(const LastWrites& all);
// Damaged bytes tell nothing, and give an empty result.
LastWrites decode_last_writes(std::string_view bytes);
// Of all nodes.
base::Result<std::vector<LastWrites>> read_last_writes(objects::ObjectStore& store,
                                                       const objects::Stop& stop);

}  // namespace grape::storage::archive
