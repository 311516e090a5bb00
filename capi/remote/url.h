// Reads the URL that a program passes to grape_open() instead of a path (docs/url.md).
// Errors never quote the values of parameters, which may be secret. Thread-safe: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/http_client/client.h"

namespace grape::capi::remote {

struct Url {
    // With scheme and path, and without a slash at the end. There is at least one.
    std::vector<std::string> addresses;
    std::vector<std::string> headers;
    http_client::TlsFiles tls;
    uint64_t retry_ms = 10'000;
};

bool is_url(std::string_view text);
// `key` is that of grape_open_options, or empty.
base::Result<Url> read_url(std::string_view text, std::string_view key);

}  // namespace grape::capi::remote
