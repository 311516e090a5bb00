// Finds the last moment of an archive that has a collection, for the error of `grape restore`.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "tools/grape/support/json.h"

namespace grape::cli::commands {

// `report` describes the archive, and `has` says whether the collection exists at a time. Goes back
// in growing steps, so it can miss a collection that was deleted soon after its creation.
std::optional<std::string> find_last_moment(const support::Json& report,
                                            const std::function<bool(const std::string&)>& has);

}  // namespace grape::cli::commands
