#include "tools/grape/input/qdrant_server.h"

#include <cctype>
#include <chrono>
#include <thread>
#include <utility>

#include "core/base/system/command/environment.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/program.h"
#include "tools/grape/support/text.h"

namespace grape::cli::input {
namespace {

constexpr const char* kCurl =
    "curl --disable --silent --show-error --globoff --proto =http,https "
#ifndef _WIN32  // The curl that comes with Windows may refuse this option.
    "--compressed "
#endif
    "--connect-timeout 30 --speed-time 300 --speed-limit 1 --write-out %{http_code} --config -";
constexpr size_t kStatusDigits = 3;
constexpr unsigned kRateLimitWaitS = 2, kRateLimitAttempts = 60;

}  // namespace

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

QdrantServer::QdrantServer(const char* argument, std::string url)
    : argument_(argument), url_(std::move(url)) {
    api_key_ = base::system::command::variable("QDRANT_API_KEY").value_or("");
    while (url_.ends_with('/')) url_.pop_back();
}

std::string QdrantServer::curl_option(std::string_view name, std::string_view value) const {
    std::string line = support::cat(name, " = \"");
    for (const char each : value) {
        if (each == '\n' || each == '\r' || each == '\0') {
            throw support::Failure(support::Exit::invalid,
                                   support::cat(argument_, ": the ", name, " has a line break"));
        }
        if (each == '"' || each == '\\') line += '\\';
        line += each;
    }
    return line + "\"\n";
}

std::string QdrantServer::send(const std::string& path, const std::string& body) {
    std::string options = curl_option("url", url_ + path);
    if (!api_key_.empty()) options += curl_option("header", "api-key: " + api_key_);
    if (!body.empty())
        options +=
            curl_option("header", "content-type: application/json") + curl_option("data-raw", body);
    std::optional<std::string> output = support::run_program(support::split(kCurl, ' '), options);
    if (support::interrupted()) throw support::Failure(support::Exit::interrupted, "interrupted");
    if (!output || output->size() < kStatusDigits) {
        throw support::Failure(support::Exit::io,
                               support::cat(argument_, ": curl could not read from the server"));
    }
    reply_ = std::move(*output);
    std::string status = reply_.substr(reply_.size() - kStatusDigits);
    reply_.resize(reply_.size() - kStatusDigits);
    return status;
}

support::Json QdrantServer::request(const std::string& path, const std::string& body) {
    std::string status = send(path, body);
    for (unsigned attempt = 1; status == "429" && attempt < kRateLimitAttempts; ++attempt) {
        std::this_thread::sleep_for(std::chrono::seconds(kRateLimitWaitS));
        status = send(path, body);
    }
    const support::Json reply = support::Json::or_null(reply_);
    const support::Json result = reply["result"], error = reply["status"]["error"];
    if (status == "200" && result.is(base::JsonKind::object)) return result;
    const std::string reason = status == "401" || status == "403"
                                   ? "set QDRANT_API_KEY to a key that may read the collections"
                               : error.is(base::JsonKind::string)
                                   ? error.text()
                                   : "this is not the REST API of Qdrant";
    throw support::Failure(
        status == "404" ? support::Exit::not_found : support::Exit::io,
        support::cat(argument_, ": status ", status, " for ", path, ": ", reason));
}

}  // namespace grape::cli::input
