// The base of all calls of gRPC, and the call of a method that a route of the REST API answers.
// Threads: as for Call.
#pragma once

#include "net/server/call/call.h"
#include "net/server/grpc/methods.h"
#include "net/server/grpc/wire.h"

namespace grape::net::server::grpc {

inline constexpr int kOk = 0, kCancelled = 1, kInternal = 13;
inline constexpr size_t kErrorBytesMax = 2000;  // clients limit the size of headers

http::Headers response_headers();
int status_of(int http_status);
// Ends a response whose headers were already sent.
void end_stream(http::Exchange& exchange, const rest::HttpReply& error);
// Reads a timeout such as "250m", and returns when it ends. Ignores an invalid one.
std::optional<uint64_t> deadline_of(std::string_view timeout);

class GrpcCall : public call::Call {
  public:
    GrpcCall(call::Services& services, const http::Head& head,
             std::shared_ptr<http::Exchange> exchange, std::string_view path);

  protected:
    virtual void succeed(std::string frame);

    // All clients accept gzip, so only one that compresses its request gets it.
    http::Headers success_headers() const;
    std::string packed(std::string frame) const;

    void fail(rest::HttpReply error) override;
    std::nullopt_t refuse(std::string_view reason);

    // Returns nothing if it has called fail().
    std::optional<Frame> only_frame(std::string_view body);

  private:
    const bool compresses_;
};

// A method with one request and one response, which a route of the REST API answers.
class RouteCall : public GrpcCall {
  public:
    RouteCall(call::Services& services, const http::Head& head,
              std::shared_ptr<http::Exchange> exchange, const Method& method,
              std::string_view path);
    void start(const http::Head& head);

  protected:
    bool is_plain() const override;
    void run() override;

    // These two return nothing if they have called fail().
    std::optional<rest::Outcome> run_body(base::JsonValue body);
    std::optional<base::JsonValue> read_body(Frame frame);

    void respond(rest::Outcome outcome);

    const Method& method_;
    const access::Permission& permission_;
    const std::string encoding_;
};

}  // namespace grape::net::server::grpc
