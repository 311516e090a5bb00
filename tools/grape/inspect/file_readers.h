// Functions that fill a FileReport from the headers of a file. Errors, such as a damaged header, go
// to FileReport::problem. Thread-safe: no shared state.
#pragma once

#include <string>
#include <string_view>

#include "tools/grape/inspect/inspect.h"

namespace grape::inspect {

// `name` is the file name without folders; `path` is the path to open. `database_id` is 0 if the
// file GRAPE is damaged.
void read_store_file(uint64_t database_id, std::string_view name, const std::string& path,
                     FileReport& report);
void read_data_file(uint64_t database_id, std::string_view name, const std::string& path,
                    FileReport& report);

}  // namespace grape::inspect
