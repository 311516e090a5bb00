// Exact search: scores all vectors in a list of segments, except deleted ones. Several queries can
// share one scan; each block is then scored for all of them while it is in the cache, and a Screen
// leaves out most pairs if the queries are many. A query uses
// one result heap for all segments, so that results from one segment limit what the next one can
// add.
//
// Thread-safe if concurrent calls use different heaps and row tests.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "core/index/row_test.h"
#include "core/index/stop_token.h"
#include "core/index/top_k.h"
#include "core/index/vector_segment.h"
#include "core/vector/distance.h"

namespace grape::index {

struct FlatQuery {
    const void* query = nullptr;  // from vector::encode_query()
    TopK* top = nullptr;
    RowTest* test = nullptr;  // null: all rows match
    StopToken stop = {};
    bool has_far_vectors = false;  // each step that reads vectors may wait for an archive
};

struct FlatShape {
    vector::Datatype datatype = vector::Datatype::f32;
    vector::Distance distance = vector::Distance::cosine;
    uint32_t dim = 0;
};

// `unindexed`: the vectors that are neither in the graph nor in the partitions.
enum class FlatScope : uint8_t { all, unindexed };
base::Status flat_search(std::span<const SegmentView> segments, const FlatShape& shape,
                         std::span<const FlatQuery> queries, FlatScope scope = FlatScope::all);
// Scores the unindexed vectors of one segment at positions [first, end).
base::Status search_unindexed(const SegmentView& segment, uint32_t first, uint32_t end,
                              const FlatShape& shape, const FlatQuery& query);
// Scores a list of rows. `vector_of` returns a block whose `vectors` is null if the row has none.
// After each `kRowsHeld` vectors, the search needs none of them any more.
inline constexpr uint32_t kRowsHeld = 64;
using VectorOfRow = std::function<base::Result<VectorBlock>(uint32_t row)>;
base::Status flat_search(std::span<const uint32_t> rows, const VectorOfRow& vector_of,
                         const FlatShape& shape, std::span<const FlatQuery> queries);

// Fetches the vectors into the cache, except null ones. About 16 at once are fastest.
void prefetch_vectors(std::span<const uint8_t* const> vectors, size_t bytes);

// Offers a row to the heap of the query, if it passes its test.
base::Status offer(const FlatQuery& query, Candidate candidate);

// Convert between scores and keys; a smaller key is nearer. NaN becomes the worst possible key, and
// infinite scores become the largest float, so that the library returns only finite scores.
float key_of_score(float score, vector::Distance distance);
float score_of_key(float key, vector::Distance distance);

}  // namespace grape::index
