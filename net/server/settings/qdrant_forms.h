// Translates the ways in which Qdrant's deployments describe a cluster or a log into settings.
// Thread-safe: no shared state.
#pragma once

#include "net/server/settings/settings.h"

namespace grape::net::server::settings {

// Returns the general level of a text such as "info,raft=warn". Other texts stay unchanged.
std::string_view without_modules(std::string_view log_level);
// Must run after all sources were read.
base::Status adopt_qdrant_cluster(const std::vector<std::string>& environment, Settings& given);

}  // namespace grape::net::server::settings
