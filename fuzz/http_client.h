// What the fuzz targets for both versions of HTTP share: it passes an input to a protocol in parts,
// as a connection would. The first byte of the input sets the size of the parts, and whether the
// server shuts down in between. Single-threaded.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "fuzz/target.h"
#include "net/server/http/protocols.h"

namespace grape::fuzz {

namespace http = net::server::http;

// Answers in each way that a handler can, depending on the path.
inline void answer_request(const http::Head& head, const std::shared_ptr<http::Exchange>& exchange,
                           std::vector<std::shared_ptr<http::Exchange>>& late) {
    if (head.path == "/collect") {
        exchange->collect_body(100, [exchange](const base::Status& status) {
            exchange->respond({status.ok() ? 200 : 400, {}, exchange->take_body(), {{"a", "b"}}});
        });
    } else if (head.path == "/stream" || head.path == "/late") {
        if (head.path == "/stream") exchange->stream_body();
        exchange->begin_response({200, {}, std::nullopt});
        exchange->write("part");
        late.push_back(exchange);
    } else if (head.path == "/abort") {
        exchange->abort();
    } else {
        exchange->respond({404, {{"a", "b"}}, head.query});
    }
}

// Checks that the protocol releases all memory of its requests.
inline void talk_http(std::string_view preface, std::string_view input) {
    if (input.empty()) return;
    const size_t part_bytes = (input[0] & 0x7f) + 1u;
    const bool shuts_down = (input[0] & 0x80) != 0;
    input.remove_prefix(1);
    http::Site site;
    site.buffers.received.set_bytes_max(150);
    std::vector<std::shared_ptr<http::Exchange>> late;
    site.handler = [&late](const auto& head, const auto& exchange) {
        answer_request(head, exchange, late);
    };
    auto protocol = http::make_http(site, {"peer", [] {}});
    protocol->receive(preface);
    for (size_t at = 0, step = 0; at < input.size(); at += part_bytes, ++step) {
        protocol->receive(input.substr(at, part_bytes));
        if (shuts_down && step == 12) protocol->shut_down();
        std::string output;
        for (protocol->produce(output); !output.empty(); protocol->produce(output)) output.clear();
        if (protocol->state().is_finished) break;
        if (step % 2 == 0) continue;
        for (const auto& exchange : std::exchange(late, {})) exchange->finish();
    }
    protocol.reset();
    late.clear();
    fuzz_check(site.buffers.received.used() == 0 && site.buffers.unsent_bytes == 0);
}

}  // namespace grape::fuzz
