// The settings of traces, and the variables of OpenTelemetry for them. Thread-safe: pure functions.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "net/server/settings/settings.h"

namespace grape::net::server::settings {

using Pairs = std::vector<std::pair<std::string, std::string>>;

// Other programs may have set these variables, so an unusable one causes only a warning.
void read_otel_variables(const std::vector<std::string>& environment, Loaded& out);
base::Status check_tracing(const Settings& settings);
// Reads NAME=VALUE,NAME=VALUE with percent escapes. Errors do not show the text.
base::Result<Pairs> read_headers(std::string_view text);
// Returns the attributes that describe this server. check_tracing() must have succeeded.
Pairs resource_of(const Settings& settings);

}  // namespace grape::net::server::settings
