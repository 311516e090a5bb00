// Leaves out the columns of a table, or the fields of JSON objects, that the user does not want,
// and finds a vector field such as a.b.
// Not thread-safe.
#pragma once

#include "tools/grape/input/object_reader.h"

namespace grape::cli::input {

// Applies `kept` and `dropped` of the options. An unknown name is an error in a table. In JSON it
// gives a warning at the end, because objects may have different fields.
std::unique_ptr<ObjectReader> with_chosen_columns(std::unique_ptr<ObjectReader> all,
                                                  const ReadOptions& options, bool is_table);

}  // namespace grape::cli::input
