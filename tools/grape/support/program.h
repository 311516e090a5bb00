// Runs another program. Only for the main thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace grape::cli::support {

// These give `input` to the program as its stdin. They return what it prints, or nothing if it
// fails, and throw a Failure if it cannot be started.
std::optional<std::string> run_program(const std::vector<std::string>& words,
                                       const std::string& input);
std::optional<std::string> run_in_shell(const std::string& line, const std::string& input);

}  // namespace grape::cli::support
