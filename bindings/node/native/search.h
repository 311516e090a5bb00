// Writes searches for dense vectors as FlatBuffers, which are quicker to write and read than JSON.
#pragma once

#include <string>

#include "arguments.h"

namespace grape::node {

// Returns the request for the rows of blob 0. The arguments from `first` on are the PlainSearch of
// native.ts.
std::string encode_search(Arguments& arguments, size_t first, uint64_t rows);

}  // namespace grape::node
