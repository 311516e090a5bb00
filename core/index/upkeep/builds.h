// The builds of each kind of index. Each works from one snapshot and without a lock, takes only
// vectors in files, and then registers its file (index_marks.h).
//
// Threads: one build per database at a time.
#pragma once

#include "core/index/cells/cell_builder.h"
#include "core/index/upkeep/upkeep.h"

namespace grape::index::upkeep {

// Builds from scratch, or extends the old graph or a draft (graph_draft.h). If searches need
// partitions of the unindexed vectors, it pauses to make them. A sample with exact results chooses
// the codes before, and measures the recall afterwards.
// Memory: GraphBuilder::memory() and GraphVectors::bytes_per_vector.
base::Status build_graph(Host& host);

// Appends a file to the partitions. A large build registers its file several times as it grows, so
// that searches gain at once and a restart continues from there. `erases`: deleted vectors must
// leave no trace. `is_shown`: it reports its progress.
base::Status build_partitions(Host& host, bool erases, bool is_shown);

// Appends files to the cells of tenants; a large build several, so that a restart continues from
// there. With `anew`, only files of the current version stay.
base::Status build_tenants(Host& host, bool anew);

// Calls `build` with the newest state, and reserves its memory. If an older file turns out to be
// damaged, it calls it again.
using CellBuild =
    std::function<base::Status(const Current&, const cells::BuildOptions&, bool is_first)>;
base::Status run_cell_build(Host& host, bool is_shown, const CellBuild& build);
// Finishes the file, and opens it.
base::Result<std::shared_ptr<cells::CellFile>> open_cells(const Host& host, const Current& vector,
                                                          NewFile& file);
// `vector` must outlive the result.
cells::FindPlace places_of(const Current& vector);

}  // namespace grape::index::upkeep
