// The checksums and encodings in requests to S3. Thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace grape::storage::objects {

// These three return the bytes of the digest, and need OpenSSL 3.
base::Result<std::string> sha256(std::string_view bytes);
base::Result<std::string> md5(std::string_view bytes);
base::Result<std::string> hmac_sha256(std::string_view key, std::string_view bytes);
uint32_t crc32c(std::string_view bytes);

std::string to_hex(std::string_view bytes);
std::string to_base64(std::string_view bytes);
// Escapes all but letters, digits, "-._~" and the characters in `kept`.
std::string escape_for_url(std::string_view text, std::string_view kept = {});

}  // namespace grape::storage::objects
