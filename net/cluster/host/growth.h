// Limits how much one write adds to a shard. A small request can set a large payload for all
// points, and no replica may skip an entry of the log because it lacks room.
//
// The result depends only on the points of the shard, so all replicas get the same one. The rule is
// part of the format. Thread-safe, but the database must not change meanwhile.
#pragma once

#include "core/engine/database.h"
#include "net/cluster/host/index_cost.h"

namespace grape::net::cluster::host {

inline constexpr uint64_t kGrowthBytesMax = 1u << 30;

// Returns an upper bound for the sizes of the payloads that the request sets, each times its number
// of points. Returns Code::limit if that exceeds kGrowthBytesMax.
base::Result<uint64_t> check_growth(engine::Database& database, const request::RequestBody& body);

// The next two estimates are exact only if they might exceed `room_bytes`. So they may refuse an
// entry only if that room is part of the entry.

// Estimates the size of the old payloads that the request writes again, with their entries in
// `indexes`. Stops reading above `bytes_max`.
base::Result<uint64_t> rewritten_bytes(engine::Database& database, const request::RequestBody& body,
                                       uint64_t room_bytes, const IndexCost& indexes = {},
                                       uint64_t bytes_max = UINT64_MAX);
// Estimates the rest: the changed points, the new payloads and their entries in `indexes`, or the
// index that the request creates.
base::Result<uint64_t> added_bytes(engine::Database& database, const request::RequestBody& body,
                                   uint64_t room_bytes, const IndexCost& indexes);

}  // namespace grape::net::cluster::host
