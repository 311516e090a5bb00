// The first line of a file written by `grape export`. It describes the collection:
//
//   {"grape_export":1,"points":3,"vectors":{...},"metadata":{...},"indexes":{"FIELD":{...}}}
//
// Not thread-safe: plain values.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "tools/grape/input/object_reader.h"
#include "tools/grape/support/json.h"
#include "tools/grape/transfer/point_source.h"

namespace grape::cli::transfer {

struct ExportHeader {
    NewCollection collection;
    std::optional<uint64_t> points;  // number of points in the file
};

// Returns the header for a collection, from the reply to get_collection.
std::string export_header(const support::Json& info, uint64_t points);
// Returns nothing if the line is not a header. Throws a Failure if it has an unknown format.
std::optional<ExportHeader> read_export_header(const input::ObjectReader& lines,
                                               std::string_view line);

}  // namespace grape::cli::transfer
