// Measures which efforts the searches of multi-vectors need (token_search.h). A query has the
// tokens of a row, each moved by the difference of two others, because those of real queries
// resemble few stored ones. It leaves out these three rows. Its true results come from exact scores
// of all rows.
//
// Invariant: the same index and rows give the same curve on every CPU.
// Thread-safe: no shared state.
#pragma once

#include "core/index/cells/token_search.h"

namespace grape::index::cells {

// `rows` give the queries. `find` must know all rows with entries.
base::Result<WalkCurve> measure_efforts(const CellFile& index, const FindPlace& find,
                                        std::span<const uint32_t> rows,
                                        const std::function<bool()>& stop);

}  // namespace grape::index::cells
