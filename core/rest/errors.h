// Errors as Qdrant writes them: {"status":{"error":"Not found: ..."},"time":0.0}, with its HTTP
// status codes. Applications compare some of these texts. Thread-safe: pure functions.
#pragma once

#include <string_view>

#include "core/base/status.h"
#include "core/rest/rest.h"

namespace grape::rest {

HttpReply error_reply(int status, std::string_view text);
// A value that is outside of its range.
HttpReply validation_error(std::string_view text);
// A request that could not be decoded.
HttpReply decoding_error(const base::Status& status);
// An operation that failed.
HttpReply operation_error(const base::Status& status);

}  // namespace grape::rest
