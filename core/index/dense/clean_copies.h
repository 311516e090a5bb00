// Copies of index files without the codes of deleted or replaced vectors. A copy has the layout of
// its original, so it takes no build. The centres of cells and the links of graphs stay.
// Thread-safe: only reads the indexes.
#pragma once

#include <map>

#include "core/index/dense/indexed_vectors.h"

namespace grape::index::dense {

using WriteContent = std::function<base::Status(storage::BlobWriter&)>;

// Returns a function for each file that has such codes, by its number. They refer to `vectors`.
base::Result<std::map<uint64_t, WriteContent>> clean_copies(const IndexedVectors& vectors,
                                                            uint32_t rows_high);

}  // namespace grape::index::dense
