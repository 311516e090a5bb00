// Reads the points of one collection from a damaged database. As when a shard is loaded without row
// files, the newest payload and the newest vectors of each row are current.
//
// Not thread-safe.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "core/engine/snapshot/collection.h"
#include "storage/blobs/blob_disk.h"
#include "storage/salvage/store_remains.h"

namespace grape::engine::salvage {

struct Sources {
    std::unique_ptr<storage::salvage::StoreRemains> store;
    std::shared_ptr<storage::blobs::BlobDirectory> files;
    std::unique_ptr<storage::BlobStore> blobs;
    std::unique_ptr<storage::VectorLog> log;
    std::vector<storage::LogPosition> logs;
    std::function<void(const base::Status& damage)> note;
};

// What the small trees of the store say about a collection.
struct CollectionInputs {
    storage::CollectionRecord record;
    bool has_record = false;
    uint64_t version = 0;     // newer keys belong to an unfinished commit
    uint64_t checkpoint = 0;  // vectors up to this version are in vector files
    std::vector<std::pair<uint32_t, storage::SegmentRecord>> segments;  // with the id of the vector
    std::vector<storage::SegmentRecord> payload_files;
    std::map<uint64_t, storage::ShardChange> changes;  // by commit
};

// Makes up a record for a collection whose own is lost. Vector files tell the shapes of its
// vectors, but not their names and distances.
void guess_record(const Sources& sources, CollectionInputs& inputs);

struct Point {
    request::PointInput input;
    uint64_t bytes = 0;
    uint32_t row = 0;
    uint64_t version = 0;     // of its newest part
    bool is_suspect = false;  // may be incomplete or outdated, or may have been deleted
};
base::Status read_points(const Sources& sources, const CollectionInputs& inputs,
                         const snapshot::Collection& collection,
                         const std::function<base::Status(Point point)>& visit);

}  // namespace grape::engine::salvage
