// Lets the Python package convert Parquet and other binary tables (grapedb/_convert.py).
// Not thread-safe.
#pragma once

#include "tools/grape/input/object_reader.h"

namespace grape::cli::input {

std::unique_ptr<ObjectReader> open_table(const std::string& path, const ReadOptions& options);

}  // namespace grape::cli::input
