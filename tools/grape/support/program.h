// Runs another program. Only for the main thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/system/files.h"

namespace grape::cli::support {

// These give `input` to the program as its stdin. They return what it prints, or nothing if it
// fails, and throw a Failure if it cannot be started. Once interrupted() is true, they stop the
// program and throw a Failure.
std::optional<std::string> run_program(const std::vector<std::string>& words,
                                       base::system::Handle input);
std::optional<std::string> run_program(const std::vector<std::string>& words,
                                       const std::string& input);
std::optional<std::string> run_in_shell(const std::string& line, const std::string& input);

// Whether this program was started by the command of the Python package.
bool has_python();
// Returns the command for a task of grapedb/_helper.py. Throws a Failure that says that `what`
// needs the package, unless has_python().
std::vector<std::string> python_words(const std::string& what, std::vector<std::string> task);

}  // namespace grape::cli::support
