// Reads JSON Web Tokens with Qdrant's claims. Only signatures by HMAC-SHA256 are accepted, and a
// token is not parsed before its signature has been checked. Thread-safe: a pure function.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "net/server/access/rights.h"

namespace grape::net::server::access {

// The token must be signed with one of the `secrets`; empty ones do not count. Returns
// Code::invalid if the text is not a token, and Code::readonly if the token is not accepted.
base::Result<Rights> read_token(std::string_view token, std::span<const std::string> secrets,
                                uint64_t now_s);

}  // namespace grape::net::server::access
