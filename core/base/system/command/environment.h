// The arguments and the environment variables of the program, in UTF-8. Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace grape::base::system::command {

// Takes the parameters of main(), and leaves out the name of the program.
std::vector<std::string> arguments(int count, char** given);
// Returns nothing if the variable is not set.
std::optional<std::string> variable(const char* name);

}  // namespace grape::base::system::command
