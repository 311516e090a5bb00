// OldDatabase: reads a database of version 0.1 without changing its files
// (docs/formats/version_0_1.md). It uses no derived files. Not thread-safe.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/path.h"
#include "storage/record_codec.h"
#include "storage/store.h"

namespace grape::engine::old_data {

// A frame of the vector log.
struct LoggedVectors {
    uint64_t commit = 0;
    uint32_t vector = 0;
    std::vector<uint32_t> rows;
    std::string bytes;
};

struct OldCollection {
    storage::CollectionRecord record;
    // The sections of vector files, by vector.
    std::map<uint32_t, std::vector<storage::SegmentRecord>> sections;
    uint64_t checkpoint = 0;                    // they have all vectors up to this commit
    std::vector<LoggedVectors> logged;          // after the checkpoint
    std::vector<storage::ShardChange> changes;  // of the commit records that still exist

    storage::ShardKey shard() const { return {record.number, 0}; }
};

struct OldDatabase {
    // Returns Code::corrupt if records or needed frames of the vector log are damaged.
    static base::Result<OldDatabase> open(const base::Path& path, uint64_t database_id);

    std::unique_ptr<storage::Store> store;
    std::unique_ptr<storage::BlobStore> blobs;
    std::map<uint32_t, OldCollection> collections;
    // Keys with a later commit belong to a write that was interrupted.
    uint64_t last_commit = 0;
};

}  // namespace grape::engine::old_data
