// Runs searches over the shards of a collection. Each stage of a search is ranked over all shards
// before the next one uses it, so the results are those of a single database.
// Not thread-safe: uses the context.
#pragma once

#include "core/engine/read/rounds.h"
#include "core/engine/word_matches.h"
#include "net/cluster/gateway/sharded.h"

namespace grape::net::cluster::gateway {

// The points have the best first.
struct Found {
    std::vector<reply::ScoredPoint> points;
    bool lower_is_better = false;

    // The row of a hit is its position in `points`.
    engine::read::Round as_round() const;
};

// Adds the `matches_key` of a search to its results.
base::Status add_matches(const Sharded& shards, const request::QueryPoints& request,
                         const engine::HitLists& lists);
// The examples must be resolved (examples.h).
base::Result<Found> search(const Sharded& shards, request::QueryPoints request);
// Runs one round, with the limits that the request has.
base::Result<Found> search_once(const Sharded& shards, request::QueryPoints request);
base::Result<reply::MatrixReply> search_matrix(const Sharded& shards,
                                               request::SearchMatrix request);

}  // namespace grape::net::cluster::gateway
