// RequestSpan: the span of one request, with the attributes of OpenTelemetry's conventions for HTTP
// and gRPC servers. It contains no text that the client has chosen.
// Not thread-safe: belongs to one call.
#pragma once

#include <string>
#include <string_view>

#include "net/server/http/message.h"
#include "net/server/report/statistics.h"
#include "net/trace/span.h"

namespace grape::net::server::report {

class RequestSpan {
  public:
    // Without an `exporter`, this object does nothing.
    RequestSpan(trace::Exporter* exporter, const http::Head& head, bool has_tls);

    const trace::Context& context() const { return context_; }
    // Returns the id of the trace in hexadecimal, or "".
    std::string trace_id() const;
    // `status` is that of HTTP or of gRPC.
    void end(const Endpoint& endpoint, int status, uint64_t start_us, uint64_t end_us) const;

  private:
    void describe_http(const Endpoint& endpoint, int status, trace::Span& out) const;

    trace::Exporter* const exporter_;
    trace::Context context_;
    uint64_t parent_id_ = 0;
    std::string_view method_, version_, scheme_;  // constants
};

}  // namespace grape::net::server::report
