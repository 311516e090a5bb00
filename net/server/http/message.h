// The parts of HTTP requests and responses. Not thread-safe: plain values.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace grape::net::server::http {

// Limits the request line and all headers of a request together.
inline constexpr size_t kHeadBytesMax = 32u << 10;

// Names are in lower case. Values of responses must not contain line breaks.
using Headers = std::vector<std::pair<std::string, std::string>>;
inline constexpr size_t kUsualHeaders = 8;

// Compares without regard to case and to spaces around `text`. `token` is in lower case.
inline bool is_token(std::string_view text, std::string_view token) {
    while (text.starts_with(' ')) text.remove_prefix(1);
    while (text.ends_with(' ')) text.remove_suffix(1);
    return std::ranges::equal(text, token, [](char given, char wanted) {
        return given == wanted || (given >= 'A' && given <= 'Z' && given - 'A' + 'a' == wanted);
    });
}

// A request without its body.
struct Head {
    std::string method;
    std::string path;   // with percent escapes
    std::string query;  // the part of the URL after the question mark
    Headers headers;    // in HTTP/2, `:authority` becomes `host`
    std::string peer;   // address of the client
    bool is_http2 = false;
    bool is_http_1_0 = false;

    // Returns the value of the first header with this name, or "".
    std::string_view header(std::string_view name) const {
        for (const auto& [each, value] : headers) {
            if (each == name) return value;
        }
        return {};
    }
    void set_target(std::string_view target) {
        const size_t mark = target.find('?');
        path = target.substr(0, mark);
        if (mark != target.npos) query = target.substr(mark + 1);
    }
};

struct Response {
    int status = 200;
    Headers headers = {};
    std::string body = {};
    Headers trailers = {};                // HTTP/2 only
    std::string_view constant_body = {};  // instead of `body`: is not copied, so it must stay valid
};

// What a connection sends before the body.
struct ResponseHead {
    int status = 200;
    Headers headers;
    std::optional<uint64_t> body_bytes;  // nothing: not known in advance
};

}  // namespace grape::net::server::http
