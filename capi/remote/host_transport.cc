#include "capi/remote/host_transport.h"

#include <cstring>
#include <vector>

#include "core/base/nomem.h"

struct grape_http_response {
    const grape::http_client::Request& request;
    grape::http_client::Response collected = {};
};

namespace grape::capi::remote {

http_client::Response send_by_host(grape_transport_fn transport, void* ctx,
                                   const http_client::Request& request) {
    std::vector<const char*> headers;
    for (const std::string& each : request.headers) headers.push_back(each.c_str());
    const grape_http_request given = {request.url.c_str(), headers.data(),      headers.size(),
                                      request.body.data(), request.body.size(), request.timeout_ms};
    grape_http_response response{request};
    grape_error error = GRAPE_ERROR_INIT;
    const grape_status status = transport(ctx, &given, &response, &error);
    http_client::Response out = std::move(response.collected);
    out.was_sent = status != GRAPE_E_BUSY || out.status != 0;
    if (!out.failure.ok() || (status == GRAPE_OK && out.status != 0)) return out;
    const std::string_view message(error.message, ::strnlen(error.message, sizeof(error.message)));
    out.is_network_failure = true;
    out.failure = base::Status::make_io(!message.empty() ? message
                                        : status == GRAPE_OK
                                            ? "the transport has not called grape_http_receive()"
                                            : "the transport has failed");
    return out;
}

}  // namespace grape::capi::remote

grape_status grape_http_receive(grape_http_response* response, int32_t http_status,
                                const void* data, size_t size) noexcept {
    using grape::base::Status;
    if (response == nullptr || (data == nullptr && size != 0)) return GRAPE_E_INVALID;
    grape::http_client::Response& out = response->collected;
    if (!out.failure.ok()) return GRAPE_E_CANCELLED;
    out.status = http_status;
    out.failure = grape::base::catch_nomem([&]() -> Status {
        const std::string_view part(static_cast<const char*>(data), size);
        if (response->request.sink && http_status == 200) return response->request.sink(part);
        out.body += part;
        return {};
    });
    return static_cast<grape_status>(out.failure.code());
}
