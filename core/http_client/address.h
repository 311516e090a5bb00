// The rules for addresses that users write, such as `db1:6333`. Thread-safe: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace grape::http_client {

// Returns the host of a URL or of HOST[:PORT], without the brackets of IPv6.
std::string_view host_of(std::string_view address);
// Whether the host of the address is this machine, whatever a name server says.
bool is_loopback(std::string_view address);
// Adds https:// to an address without a scheme, or http:// if its host is this machine.
std::string with_scheme(std::string_view address);

}  // namespace grape::http_client
