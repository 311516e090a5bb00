// Searches, single and in batches. Thread-safe: only reads the pinned snapshot.
#pragma once

#include <span>

#include "core/engine/read/query_planner.h"
#include "core/engine/read/rounds.h"
#include "core/query/run_stage.h"

namespace grape::engine::read {

base::Result<reply::QueryReply> query_points(const snapshot::Services& services,
                                             const ReadView& view,
                                             const request::QueryPoints& request);
// Consecutive requests for the same collection are searched together.
base::Result<reply::QueryBatchReply> query_batch(const snapshot::Services& services,
                                                 const ReadView& view,
                                                 std::span<const request::QueryPoints> requests,
                                                 uint32_t threads = 1);

// Runs one round of a page or of groups. Overwrites `trace` unless it is null.
base::Result<Round> run_round(const query::StageSource& source, QueryPlanner& planner,
                              const request::QueryPoints& search,
                              query::StageTrace* trace = nullptr);

// Describes one vector of the shard, given by its number in the collection, for searches.
// `shard` must outlive the result.
query::SearchSpace search_space(const snapshot::ShardSnapshot& shard, uint32_t number);
query::StageSource stage_source(const snapshot::Services& services,
                                const snapshot::ShardSnapshot& shard);

}  // namespace grape::engine::read
