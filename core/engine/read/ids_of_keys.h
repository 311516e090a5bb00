// In a collection with shard keys (request/shard_keys.h), a `has_id` whose ids all have an empty
// tag stands for the points of all keys with these ids. Finding them in the snapshot of the read
// takes one seek for each id, and misses no point that was written just before it. Thread-safe:
// only reads the pinned snapshot.
#pragma once

#include "core/engine/snapshot/shard_snapshot.h"
#include "core/query/formula/formula.h"
#include "core/request/request.h"

namespace grape::engine::read {

// These replace such ids by the stored ones. They return their argument if it has none, and in a
// transaction, which has no shard keys.
base::Result<request::FilterPtr> with_ids_of_keys(const snapshot::Services& services,
                                                  const snapshot::ShardSnapshot& shard,
                                                  const request::FilterPtr& filter);
base::Result<request::FormulaQuery> with_ids_of_keys(const snapshot::Services& services,
                                                     const snapshot::ShardSnapshot& shard,
                                                     const request::FormulaQuery& formula);

}  // namespace grape::engine::read
