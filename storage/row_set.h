// Encodes sets of row numbers for commit records. Each chunk of 32,768 rows is stored as a bitmap
// (4 KiB) or as a list of runs, whichever is smaller. Any set of rows below one million takes at
// most 125 KiB. Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace grape::storage {

// `rows` may be unsorted and contain duplicates.
std::string encode_row_set(std::vector<uint32_t> rows);
// Returns the rows in ascending order, or Code::corrupt if the bytes are damaged.
base::Result<std::vector<uint32_t>> decode_row_set(std::string_view encoded);

}  // namespace grape::storage
