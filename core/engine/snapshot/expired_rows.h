// Decides which points have expired, for reads, writes and the deletion in the background.
//
// The index of `ttl_field` reads a time without a zone as UTC, but its writer may have meant a
// later moment. Such a time therefore expires later, by the collection's zone lag: the most by
// which the clock of one of its writers can be behind UTC.
//
// Thread-safe, but a ShardSnapshot belongs to one thread.
#pragma once

#include <span>

#include "core/engine/snapshot/shard_snapshot.h"

namespace grape::engine::snapshot {

// For writers whose zone is unknown. No zone on Earth is later.
inline constexpr uint16_t kZoneLagMaxMinutes = 12 * 60;

// Whether the text is a date, with or without a time of day, that has no zone.
bool lacks_zone(std::string_view text);
int64_t zone_lag_us(const Collection& collection);

// The other functions need a collection with a `ttl_field`.

// Returns when a point with this payload expires, or INT64_MAX if it never does.
int64_t expires_at_us(const Collection& collection, std::string_view payload, int64_t lag_us);
base::Result<index::field::RowBitset> find_expired_rows(const ShardSnapshot& shard, int64_t now_us,
                                                        int64_t lag_us);
// Returns a filter for the deletion of rows that have expired. It does not match a point that is
// renewed meanwhile, whatever the zone lag is by then.
base::Result<request::FilterPtr> filter_of_expired(const ShardSnapshot& shard,
                                                   std::span<const uint32_t> rows, int64_t now_us);

}  // namespace grape::engine::snapshot
