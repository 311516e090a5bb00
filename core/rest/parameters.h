// Checks and reads the query parameters of Qdrant's routes, such as `wait` and `timeout`.
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/rest/rest.h"

namespace grape::rest {

// Returns the error for the first invalid parameter. Unknown ones are ignored.
std::optional<HttpReply> check_parameters(std::string_view query);
// Returns the last value of a parameter, or "".
std::string parameter(std::string_view query, std::string_view name);
// The same for a parameter that check_parameters() has accepted as a number.
std::optional<uint64_t> number_parameter(std::string_view query, std::string_view name);

}  // namespace grape::rest
