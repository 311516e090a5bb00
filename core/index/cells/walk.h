// A walk searches the cells of a file, the nearest first, until their *weighted entries* exceed the
// measured limit for its recall (walk_curve.h). These are the entries that it has compared, times a
// weight that grows with the *reach* of the next cell. Let d be the distance of the worst result so
// far, and c that of the cell's centre:
//
//   reach = (c - max(c of the nearest cell, sqrt(d^2 - radius^2))) / 2d
//
// Hard queries, filters and deletions make d larger, and the walk longer. Results from elsewhere
// make it shorter. With the dot product, the reach is the cosine that a vector at the radius of the
// cell would need to be a result.
//
// The limits were measured with stored vectors. For a query that is unlike them, the order of the
// cells can mean little. Its results then come from late cells as often as from early ones. So a
// walk also goes on until it has compared several times as many entries as it took to find them.
//
// Thread-safe if concurrent calls use different heaps and row tests.
#pragma once

#include "core/index/cells/candidates.h"
#include "core/index/cells/cell_file.h"

namespace grape::index::cells {

struct WalkAim {
    float recall = kDefaultRecall;  // the share to find of the wanted number of `results`
    uint64_t results = 0;
    // If the rows that may pass the query's test are known, the walk compares only their entries.
    const field::RowBitset* passing = nullptr;
    double share = 1;  // of these among all rows
    // It gives up after it has tested the rows of so many entries.
    uint64_t tested_max = UINT64_MAX;
};

struct WalkReport {
    bool is_complete = true;  // it has not given up
    uint64_t compared = 0;    // entries
};

// Adds the nearest vectors of the file to the query's heap. The items of the entries are rows.
base::Result<WalkReport> walk(const CellFile& file, const FlatQuery& query, const FindPlace& find,
                              const WalkAim& aim);
// About how many entries of the file such a walk passes.
double entries_walked(const CellFile& file, const WalkAim& aim);

// For the measurement: the order of a walk, and the reach of a cell. `nearest` is the value of the
// nearest centre, and `bound` that of the worst result.
CellOrder order_of_walk(const CellFile& file, Scanner& scanner);
double reach_of(const CellFile& file, const Scanner& scanner, CellOrder::Near cell, double nearest,
                double bound);

}  // namespace grape::index::cells
