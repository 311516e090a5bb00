// Garbage: what one commit replaced or deleted in one shard, to be removed by garbage collection.
// A plain value.
#pragma once

#include <cstdint>
#include <vector>

#include "storage/record_codec.h"

namespace grape::engine::commit {

struct Garbage {
    uint64_t commit = 0;
    storage::ShardKey shard;
    uint64_t version = 0;            // of the shard, created by the commit
    std::vector<uint32_t> replaced;  // rows with a newer payload or vector
    std::vector<uint32_t> deleted;
    bool is_collection = false;        // the whole collection was deleted
    std::vector<uint32_t> vector_ids;  // of the collection

    static Garbage from(uint64_t commit, const storage::ShardChange& change,
                        std::vector<uint32_t> vector_ids);
    bool empty() const { return replaced.empty() && deleted.empty() && !is_collection; }
    uint64_t rows() const { return replaced.size() + deleted.size(); }
};

}  // namespace grape::engine::commit
