// Checks the values that writes put into the `ttl_field` of a collection, and records how late a
// time without a zone can be meant (core/engine/snapshot/expired_rows.h).
// Not thread-safe: belongs to the thread that owns the staged commit. The checks are
// thread-safe.
#pragma once

#include "core/engine/write/write_points.h"

namespace grape::engine::write {

// Fails if the operation writes something that is neither a date nor null, because that point would
// never expire. Collections whose `ttl_field` was set by version 0.5 or earlier accept all values.
base::Status check_expiry_values(const snapshot::Collection& collection,
                                 const OperationRef& operation, const std::string& path);

// Raises the collection's zone lag to that of the writer, if the operation has a time without a
// zone.
base::Status keep_zone_lag(const commit::StagedCommit& staged, commit::StagedShard& shard,
                           const OperationRef& operation);

// Checks the stored points of a collection for a new `ttl_field`, and returns their zone lag.
base::Result<uint16_t> check_stored_times(const snapshot::ShardSnapshot& shard,
                                          const std::string& ttl_field);

}  // namespace grape::engine::write
