// Reads a text that has only numbers, with one vector in each line, as numpy.savetxt() writes it.
// Not thread-safe.
#pragma once

#include <string>

#include "tools/grape/input/input_file.h"

namespace grape::cli::input {

// Returns a temporary file in the format .fbin. Throws a Failure with Exit::usage if the text looks
// like a table with other columns.
InputFile open_number_rows(const std::string& path);

}  // namespace grape::cli::input
