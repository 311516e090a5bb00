// environment.h for POSIX systems.
#include <algorithm>
#include <cstdlib>

#include "core/base/system/command/environment.h"

namespace grape::base::system::command {

std::vector<std::string> arguments(int count, char** given) {
    return {given + std::min(count, 1), given + count};
}

std::optional<std::string> variable(const char* name) {
    const char* const value = std::getenv(name);
    if (value == nullptr) return std::nullopt;
    return value;
}

}  // namespace grape::base::system::command
