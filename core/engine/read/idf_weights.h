// Weights for sparse vectors with the modifier `idf`: an index counts more if few points have it.
// Not thread-safe: the snapshot belongs to one request.
#pragma once

#include "core/engine/snapshot/shard_snapshot.h"
#include "core/query/examples.h"
#include "core/query/row_filter.h"
#include "core/request/request.h"

namespace grape::engine::read {

// Multiplies the values of a sparse example by the weights of their indices. `number` is the
// vector's number in the collection. With a filter, only points that match it are counted.
// `part` may be null. `term` is the position of the example in its words, and is advanced.
base::Status weigh_by_idf(const snapshot::ShardSnapshot& shard, uint32_t number,
                          query::RowFilter* corpus, query::Example& example,
                          request::SearchPart* part, size_t& term);

}  // namespace grape::engine::read
