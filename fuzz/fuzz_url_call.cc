// Sends a call of a handle with a URL to a server that has a small database in memory. The first
// line of the input is the last part of the path, and the rest is the body. Each input is sent with
// the read-only key, which must not change anything, and then with the full one.
#include <thread>

#include "capi/remote/protocol.h"
#include "core/base/split.h"
#include "core/rest/rest.h"
#include "fuzz/target.h"
#include "net/server/url_call.h"

namespace grape::net::server {
namespace {

void post_call(call::Services& services, std::string_view name, std::string_view body,
               const char* key) {
    const http::Head head = {
        "POST", base::cat(capi::remote::kCallPath, name), "", {{"api-key", key}}, "peer"};
    const auto exchange = std::make_shared<http::Exchange>(services.site.buffers, [] {});
    start_url_call(services, head, exchange);
    exchange->add_input(body);
    exchange->end_input();
    while (!exchange->take_head()) {
        fuzz_check(!exchange->progress().is_aborted);
        std::this_thread::yield();
    }
    const std::string response = exchange->take_output(SIZE_MAX).bytes;
    std::string_view rest = response;
    std::optional<capi::remote::Received> message = capi::remote::take_message(rest);
    fuzz_check(message && rest.empty());
    capi::remote::Outcome outcome;
    outcome.pass(message->content);
    fuzz_check(message->content.ok() && outcome.status.code() != base::Code::internal);
}

void send_url_call(std::string_view input) {
    const std::string_view name = base::take_until('\n', input);
    if (name == capi::remote::kBackUp) return;  // it would write files
    settings::Settings settings;
    settings.api_key = "full";
    settings.read_only_key = "reader";
    call::Services services(settings, {});
    engine::OpenOptions options;
    options.background = false;
    services.database = engine::Database::open(options).value();
    const rest::Execute execute = {
        [&](const request::Request& each) { return services.database->execute(each); }, nullptr};
    for (const auto& [path, body] :
         {std::pair("/collections/c", R"({"vectors": {"size": 2, "distance": "Dot"},
                                          "sparse_vectors": {"s": {}}})"),
          std::pair("/collections/c/points",
                    R"({"points": [{"id": 1, "vector": [1, 2], "payload": {"n": 1}}]})")})
        fuzz_check(rest::respond({"PUT", path, "", body}, execute).status == 200);
    const uint64_t commit = services.database->last_commit().value();
    post_call(services, name, input, "reader");
    fuzz_check(services.database->last_commit().value() == commit);
    post_call(services, name, input, "full");
    services.feeds.close();
    services.workers.close();
}

}  // namespace
}  // namespace grape::net::server

GRAPE_FUZZ_TARGET(url_call)(const uint8_t* data, size_t size) {
    grape::net::server::send_url_call({reinterpret_cast<const char*>(data), size});
    return 0;
}
