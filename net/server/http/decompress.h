// Decompresses request bodies with zlib. Thread-safe: a pure function.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace grape::net::server::http {

// `encoding` is "gzip" or "deflate"; others return Code::unsupported. Returns Code::limit as soon
// as the result exceeds `bytes_max`, and Code::invalid for damaged input.
base::Result<std::string> decompress(std::string_view encoding, std::string_view input,
                                     uint64_t bytes_max);

}  // namespace grape::net::server::http
