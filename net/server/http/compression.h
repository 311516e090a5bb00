// Decompresses requests and compresses responses, with zlib. Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace grape::net::server::http {

// `encoding` is "gzip" or "deflate", in any case; others return Code::unsupported. Returns
// Code::limit as soon as the result exceeds `bytes_max`, and Code::invalid for damaged input.
base::Result<std::string> decompress(std::string_view encoding, std::string_view input,
                                     uint64_t bytes_max);

// Whether a value of Accept-Encoding allows gzip.
bool accepts_gzip(std::string_view accepted);
// Returns nothing if the input is too small for that to pay, does not shrink, or memory is short.
std::optional<std::string> gzip(std::string_view input);

}  // namespace grape::net::server::http
