// Copies one shard, as one snapshot sees it, to the store and the files of another database, or
// to another collection of the same one.
//
// The ids and recent payloads come from the store of the source. It may contain newer keys, and
// those of deleted points; only the keys that the row table of the snapshot refers to are copied.
// Blob files are linked or copied, or rewritten if they have deleted data. The snapshot also has
// vectors that are not in files: a small shard gets them as `pending` keys, and any other shard is
// flushed in the copy. So the copy does not need the vector log or the commit records of the
// source.
//
// Thread-safe for the source, which is only read. Needs exclusive use of the target.
#pragma once

#include <functional>
#include <string>

#include "core/base/file.h"
#include "core/base/path.h"
#include "core/engine/snapshot/services.h"

namespace grape::engine::backup {

struct ShardCopy {
    const snapshot::Services& from;
    base::Path from_files;  // folder of the source's blob files; empty: they cannot be linked
    snapshot::Services& to;
    base::Path to_files;
    uint64_t commit = 0;  // of the snapshot
    base::FileFaults* faults = nullptr;
    // Called with the number of points copied since the last call. An error ends the copy.
    std::function<base::Status(uint64_t points)> on_points;
    bool keeps_deleted_data = false;  // see BackupOptions
    // The collection that gets the shard in the same database. Its files then get new numbers.
    std::shared_ptr<const snapshot::Collection> as = nullptr;
};

// The snapshot that contains `state` must stay in use until this returns. A copy to another
// database verifies every page of the files that it takes. Returns Code::corrupt if the source is
// damaged.
base::Status copy_shard(const ShardCopy& copy,
                        const std::shared_ptr<const snapshot::Collection>& collection,
                        const snapshot::ShardState& state);

}  // namespace grape::engine::backup
