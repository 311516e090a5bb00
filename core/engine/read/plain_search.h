// The short path for the most common search: one dense vector, without a filter or an offset.
// It needs no plan. The reply is the same as that of the general path.
// Thread-safe: only reads the pinned snapshot.
#pragma once

#include "core/engine/read/shard_reader.h"

namespace grape::engine::read {

// Returns nothing for other searches, for invalid queries, and if the memory is limited.
std::optional<base::Result<reply::QueryReply>> try_plain_search(
    const snapshot::Services& services, const ReadView& view, const request::QueryPoints& request);
// The same for searches with one vector name and limit that want only ids. Also returns nothing if
// they are exact, if the first one is a scan, or if the reply could be too large.
std::optional<base::Result<reply::QueryBatchReply>> try_plain_batch(
    const snapshot::Services& services, const ReadView& view,
    std::span<const request::QueryPoints> requests);

}  // namespace grape::engine::read
