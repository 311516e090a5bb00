#include "tools/grape/input/qdrant_server.h"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdlib>
#include <thread>
#include <utility>

#include "core/base/limits.h"
#include "core/base/system/command/environment.h"
#include "core/http_client/address.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/program.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {
namespace {

constexpr uint64_t kFirstPauseMs = 250, kPauseMsMax = 8000;

// Qdrant answers 408 for a timeout, 429 for its rate limits, and 500 or 503 for a shard that is not
// available. The others come from proxies.
bool may_pass(std::string_view status) {
    constexpr std::string_view kStatuses[] = {"", "408", "429", "500", "502", "503", "504"};
    return std::ranges::count(kStatuses, status) != 0;
}

// Replaces values that are too deep for the parser by null. What remains of such a payload is still
// too deep to be stored, so only its point is refused, and not the whole reply.
std::string without_deep_values(std::string_view json) {
    constexpr size_t kDepthMax = base::limits::json_depth_max - 2;
    static_assert(kDepthMax - 4 > base::limits::payload_depth_max);
    std::string out;
    size_t depth = 0;
    bool is_quoted = false, is_escaped = false;
    for (const char each : json) {
        if (!is_quoted && (each == '[' || each == '{') && ++depth == kDepthMax + 1) out += "null";
        if (depth <= kDepthMax) out += each;
        if (!is_quoted && (each == ']' || each == '}') && depth != 0) --depth;
        if (each == '"' && !is_escaped) is_quoted = !is_quoted;
        is_escaped = is_quoted && each == '\\' && !is_escaped;
    }
    return out;
}

// Windows has the program curl, but not its library. Other users could see the key in a command
// line, so the request is passed as a configuration.
http_client::Response send_by_program(const http_client::Request& request) {
    constexpr const char* kCurl =
        "curl --disable --silent --show-error --globoff --proto =http,https --connect-timeout 30 "
        "--speed-time 300 --speed-limit 1 --write-out %{http_code} --config -";
    constexpr size_t kStatusDigits = 3;
    std::string options;
    const auto add = [&options](std::string_view name, std::string_view value) {
        options += support::cat(name, " = \"");
        for (const char each : value) {
            if (each == '"' || each == '\\') options += '\\';
            options += each;
        }
        options += "\"\n";
    };
    add("url", request.url);
    for (const std::string& each : request.headers) add("header", each);
    if (!request.body.empty()) add("data-raw", request.body);
    std::string output = support::run_program(support::split(kCurl, ' '), options).value_or("");
    if (output.size() < kStatusDigits) return {base::Status::make_io("the program has failed")};
    const int status = std::atoi(&output[output.size() - kStatusDigits]);
    output.resize(output.size() - kStatusDigits);
    return {.status = status, .body = std::move(output)};
}

// Returns null if there is none.
support::Json result_in(std::string_view reply) {
    return support::Json({base::JsonKind::object, reply})["result"];
}

}  // namespace

void pause_for(uint64_t milliseconds) {
    constexpr uint64_t kStepMs = 50;
    for (uint64_t waited = 0; !support::interrupted(); waited += kStepMs) {
        if (waited >= milliseconds) return;
        std::this_thread::sleep_for(std::chrono::milliseconds(kStepMs));
    }
    throw support::Failure(support::Exit::interrupted, "interrupted");
}

std::string collection_path(std::string_view name) {
    constexpr std::string_view kDigits = "0123456789ABCDEF";
    std::string path = "/collections/";
    for (const char each : name) {
        const auto byte = static_cast<unsigned char>(each);
        if (std::isalnum(byte) != 0) {
            path += each;
        } else {
            path += {'%', kDigits[byte >> 4], kDigits[byte & 15]};
        }
    }
    return path;
}

QdrantServer::QdrantServer(const char* argument, std::string_view url)
    : argument_(argument), url_(http_client::with_scheme(url)) {
    api_key_ = base::system::command::variable("QDRANT_API_KEY").value_or("");
    while (url_.ends_with('/')) url_.pop_back();
}

void QdrantServer::set_patience(uint64_t seconds, std::function<void(std::string_view)> tell) {
    patience_ms_ = seconds * 1000;
    tell_ = std::move(tell);
}

std::string QdrantServer::send(const std::string& path, const std::string& body) {
    http_client::Request request = {body.empty() ? "GET" : "POST", url_ + path, {}, body};
    for (const auto& [name, text] : {std::pair("url", request.url), std::pair("key", api_key_)}) {
        if (text.find_first_of("\r\n") == std::string::npos) continue;
        throw support::Failure(support::Exit::invalid,
                               support::cat(argument_, ": the ", name, " has a line break"));
    }
    if (!api_key_.empty()) request.headers.push_back("api-key: " + api_key_);
    if (!body.empty()) request.headers.emplace_back("content-type: application/json");
    request.body_bytes_max = UINT64_MAX;
    request.waiting = [](bool) {
        return support::interrupted() ? base::Status::make_cancelled() : base::Status();
    };
    request.slow_bytes_per_s = 1;
    request.slow_s = 300;
    request.accepts_compression = true;
    http_client::Response response =
        http_client::check_available().ok() ? client_.send(request) : send_by_program(request);
    pause_for(0);
    is_reachable_ = response.failure.ok();
    network_error_ = response.failure.message();
    if (!is_reachable_) return "";
    has_answered_ = true;
    reply_ = std::move(response.body);
    return std::to_string(response.status);
}

support::Json QdrantServer::request(const std::string& path, const std::string& body) {
    return request(path, [&body](unsigned) { return body; });
}

support::Json QdrantServer::request(const std::string& path,
                                    const std::function<std::string(unsigned)>& body) {
    std::string status = send(path, body(0));
    uint64_t waited_ms = 0, pause_ms = kFirstPauseMs;
    // Without any response so far, the address is probably wrong.
    for (unsigned failures = 1; may_pass(status) && has_answered_ && waited_ms < patience_ms_;
         ++failures) {
        if (failures == 1) tell_(failure(status, path).message() + "; trying again");
        pause_for(pause_ms);
        waited_ms += std::exchange(pause_ms, std::min(2 * pause_ms, kPauseMsMax));
        status = send(path, body(failures));
    }
    if (status != "200") throw failure(status, path);
    support::Json result = result_in(reply_);
    if (result.is(base::JsonKind::null)) result = result_in(reply_ = without_deep_values(reply_));
    if (result.is(base::JsonKind::object) || result.is(base::JsonKind::array)) return result;
    throw failure(status, path);
}

support::Json QdrantServer::try_once(const std::string& path, const std::string& body) {
    return send(path, body) == "200" ? result_in(reply_) : support::Json();
}

support::Failure QdrantServer::failure(const std::string& status, const std::string& path) const {
    if (status.empty()) {
        const char* const advice = url_.starts_with("https:") && !has_answered_
                                       ? "; a server without TLS needs http:// in its URL"
                                       : "";
        return {support::Exit::io,
                support::cat(argument_, ": curl could not read from the server: ", network_error_,
                             advice)};
    }
    const support::Json error = support::Json::or_null(reply_)["status"]["error"];
    const std::string reason = status == "401" || status == "403"
                                   ? "set QDRANT_API_KEY to a key that may read the collections"
                               : error.is(base::JsonKind::string) ? error.text()
                               : may_pass(status)                 ? "the server is not available"
                                                  : "this is not the REST API of Qdrant";
    return support::Failure(
        status == "404" ? support::Exit::not_found : support::Exit::io,
        support::cat(argument_, ": status ", status, " for ", path, ": ", reason));
}

}  // namespace grape::cli::input
