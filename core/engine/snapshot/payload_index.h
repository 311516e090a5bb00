// Adds payloads that are already in the store to a payload index.
// Thread-safe if no other thread uses `out`.
#pragma once

#include "core/base/log.h"
#include "core/engine/snapshot/shard_snapshot.h"

namespace grape::engine::snapshot {

// Appends an entry to `out` for each live row whose payload was written in `interval`, in the
// order of versions. Corrupt payloads are logged and indexed as empty, so that the other points
// remain usable.
base::Status index_payloads(const Collection::Field& schema, index::field::VersionInterval interval,
                            const ShardSnapshot& shard, const base::Logger& logger,
                            FieldSegments& out);

// Whether the segment of a payload index at `offset` was written in an earlier format.
bool has_earlier_format(const storage::Blob& file, uint64_t offset);

}  // namespace grape::engine::snapshot
