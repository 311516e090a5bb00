// Runs the program of the option --embedder, which computes the vectors of texts. Only for the
// main thread.
#pragma once

#include <string>

namespace grape::cli::support {

// Returns the vector of a text as JSON. The program is a shell command. It reads a JSON array of
// texts from stdin, and writes an array with a vector for each to stdout. Throws a Failure if it
// does not.
std::string embed(const std::string& program, const std::string& text);

}  // namespace grape::cli::support
