#include "net/server/report/request_span.h"

#include <algorithm>
#include <charconv>

namespace grape::net::server::report {

namespace {

constexpr std::string_view kHexDigits = "0123456789abcdef", kOtherMethod = "_OTHER";
constexpr std::string_view kHttpMethods[] = {"GET",   "HEAD",    "POST",  "PUT",    "DELETE",
                                             "PATCH", "OPTIONS", "TRACE", "CONNECT"};
// UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE and DATA_LOSS. The others are
// errors of the client.
constexpr int kGrpcServerErrors[] = {2, 4, 12, 13, 14, 15};

// Reads the header of W3C Trace Context: version-trace-parent-flags. Later versions may add fields.
trace::Context read_traceparent(std::string_view text) {
    constexpr std::string_view kForm = "00-00000000000000000000000000000000-0000000000000000-00";
    const auto fits = [](char given, char form) {
        return form == '-' ? given == '-' : kHexDigits.contains(given);
    };
    if (!std::ranges::equal(text.substr(0, kForm.size()), kForm, fits) || text.starts_with("ff") ||
        (text.size() > kForm.size() && (text.starts_with("00") || text[kForm.size()] != '-')))
        return {};
    const auto number = [text](size_t first, size_t digits) {
        uint64_t value = 0;
        std::from_chars(text.data() + first, text.data() + first + digits, value, 16);
        return value;
    };
    const trace::Context out = {number(3, 16), number(19, 16), number(36, 16),
                                (number(53, 2) & 1) != 0};
    return out.is_valid() ? out : trace::Context();
}

void describe_grpc(std::string_view path, int status, trace::Span& out) {
    out.name = path.starts_with('/') ? path.substr(1) : kOtherMethod;
    out.has_failed = std::ranges::count(kGrpcServerErrors, status) != 0;
    out.attributes = {{"rpc.system", "grpc"}, {"rpc.grpc.status_code", int64_t{status}}};
    const size_t slash = out.name.find('/');
    if (slash == std::string::npos) return;
    out.attributes.emplace_back("rpc.service", out.name.substr(0, slash));
    out.attributes.emplace_back("rpc.method", out.name.substr(slash + 1));
}

}  // namespace

RequestSpan::RequestSpan(trace::Exporter* exporter, const http::Head& head, bool has_tls)
    : exporter_(exporter) {
    if (exporter == nullptr) return;
    const trace::Context caller = read_traceparent(head.header("traceparent"));
    context_ = exporter->begin_request(caller);
    parent_id_ = caller.span_id;
    const auto* known = std::ranges::find(kHttpMethods, head.method);
    method_ = known != std::end(kHttpMethods) ? *known : kOtherMethod;
    version_ = head.is_http2 ? "2" : head.is_http_1_0 ? "1.0" : "1.1";
    scheme_ = has_tls ? "https" : "http";
}

std::string RequestSpan::trace_id() const {
    std::string out;
    if (!context_.is_valid()) return out;
    for (const uint64_t half : {context_.trace_high, context_.trace_low}) {
        for (int shift = 60; shift >= 0; shift -= 4) out += kHexDigits[half >> shift & 15];
    }
    return out;
}

void RequestSpan::end(const Endpoint& endpoint, int status, uint64_t start_us,
                      uint64_t end_us) const {
    if (!context_.is_sampled) return;
    trace::Span span = {context_, parent_id_, "", trace::Span::Kind::server, start_us, end_us};
    endpoint.api == "grpc" ? describe_grpc(endpoint.path, status, span)
                           : describe_http(endpoint, status, span);
    if (span.has_failed) span.attributes.emplace_back("error.type", base::cat(status));
    exporter_->add(std::move(span));
}

void RequestSpan::describe_http(const Endpoint& endpoint, int status, trace::Span& out) const {
    // A handle with a URL sends all routes by POST.
    const std::string_view method =
        method_ == "POST" && !endpoint.method.empty() ? endpoint.method : method_;
    out.name = method == kOtherMethod ? "HTTP" : method;
    out.has_failed = status >= 500;
    out.attributes = {{"http.request.method", std::string(method)},
                      {"http.response.status_code", int64_t{status}},
                      {"network.protocol.version", std::string(version_)},
                      {"url.scheme", std::string(scheme_)}};
    if (!endpoint.path.starts_with('/')) return;
    out.name += base::cat(' ', endpoint.path);
    out.attributes.emplace_back("http.route", std::string(endpoint.path));
}

}  // namespace grape::net::server::report
