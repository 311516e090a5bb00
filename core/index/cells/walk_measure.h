// Measures how far the walks of a CellFile must go. Four kinds of queries are made from its
// vectors, and the hardest kind counts: any vectors, the newest ones, blends of two, and vectors
// whose nearest cell is left out. The last two stand for queries that resemble no vector; among
// many near copies, only the last kind does. Their true results come from one pass over all homes,
// with exact scores for every vector whose code leaves a doubt.
//
// Invariant: the same file and rows give the same curve on every CPU.
// Thread-safe: no shared state.
#pragma once

#include "core/index/cells/walk.h"

namespace grape::index::cells {

inline constexpr uint32_t kQueriesPerKind = 64;

// Sets the curve of the file. `any_rows` and `new_rows` are the rows of the queries. All must have
// entries.
base::Status measure_walks(CellFile& file, const FindPlace& find,
                           std::span<const uint32_t> any_rows, std::span<const uint32_t> new_rows,
                           const std::function<bool()>& stop);

}  // namespace grape::index::cells
