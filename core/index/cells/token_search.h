// Searches the cells of multi-vectors (Scheerer et al., "WARP", 2025). Each token of the
// query scans its nearest cells; tokens that lie close together do so as one. A row *gains* by
// how much its best entry there is nearer than the centres that follow. The rows with the highest
// sums of gains get exact scores.
//
// The search ends when it has scored *patience* times as many rows as it took to find the results.
// So a query whose gains say little continues, and scans more cells as it goes.
//
// An *effort* is a number that stands for a patience and a first number of cells. In the
// WalkCurve of such an index, `limits` are the efforts for its recalls, or 0 if only a scan reaches
// one.
//
// Thread-safe if concurrent calls use different heaps and row tests.
#pragma once

#include "core/index/cells/candidates.h"
#include "core/index/cells/cell_file.h"

namespace grape::index::cells {

inline constexpr uint32_t kEffortMax = 7;

struct TokenQuery {
    base::Bytes tokens;   // from vector::encode_query()
    TopK* top = nullptr;  // gets the keys of MaxSim
    uint64_t results = 0;
    RowTest* test = nullptr;  // null: all rows match
    StopToken stop = {};
};

struct TokenEffort {
    uint32_t effort = 0;  // 0: scan
    float recall = 1;
};
TokenEffort effort_for(const CellFile& index, float recall);

// Adds the best rows of the files, the largest first, to the query's heap. Returns false if it has
// given up, because a scan is hardly slower. The heap then has only some of them.
base::Result<bool> search_tokens(std::span<const CellFile* const> files, const TokenQuery& query,
                                 const FindPlace& find, uint32_t effort);

}  // namespace grape::index::cells
