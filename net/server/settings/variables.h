// Expands variables such as `${KEY}` in the settings for secrets and other protections.
// Thread-safe: no shared state.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "net/server/settings/settings.h"

namespace grape::net::server::settings {

// Returns an empty text if the variable is missing.
std::string_view value_of(const std::vector<std::string>& environment, std::string_view name);
// Refuses a variable that it cannot expand, unless stored data has that text as its secret. Must
// run after all sources were read, because a later one may replace the setting.
base::Status expand_variables(const Sources& sources, Loaded& out);

}  // namespace grape::net::server::settings
