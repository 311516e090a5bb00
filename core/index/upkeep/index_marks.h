// Registers a new index. Finding its vectors takes long, so that is done in a snapshot while
// commits continue. The commit queue then only repeats their deletions.
//
// Threads: one build per database at a time.
#pragma once

#include "core/index/dense/parts.h"
#include "core/index/upkeep/upkeep.h"

namespace grape::index::upkeep {

// Gives a copy of the newest vectors the new index, with the id 0, and its marks.
using AddIndex = std::function<base::Status(const Current& now, dense::IndexedVectors& copy)>;

// `covers`: the index changes which vectors searches must scan. The file gets no record if the
// vector was deleted meanwhile, or if the copy has no use for it.
base::Status enter_index(const Host& host, NewFile& file, bool covers, const AddIndex& add);

}  // namespace grape::index::upkeep
