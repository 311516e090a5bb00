// RequestParser: parses one HTTP/1.1 request, by Boost.Beast. It refuses every request whose length
// a proxy could understand differently. Not thread-safe.
#pragma once

#include <memory>
#include <string_view>

#include "core/base/result.h"
#include "net/server/http/message.h"

namespace grape::net::server::http {

class RequestParser {
  public:
    struct Step {
        size_t used_bytes = 0;  // 0: more input is needed
        std::string_view body;  // a part of the body, in the input
    };

    static std::unique_ptr<RequestParser> make();
    virtual ~RequestParser() = default;

    // Parses the head, or the next part of the body. The next call must get the unused bytes again.
    // Returns Code::limit if the head is too large, and Code::invalid for other errors.
    virtual base::Result<Step> parse(std::string_view input) = 0;
    virtual bool has_head() const = 0;
    virtual bool is_complete() const = 0;
    // These require has_head().
    virtual Head take_head() = 0;
    virtual bool keeps_connection() const = 0;
};

// Returns the text for a status, such as "Not Found".
std::string_view reason_of(int status);

}  // namespace grape::net::server::http
