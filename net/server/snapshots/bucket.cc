#include "net/server/snapshots/bucket.h"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <thread>

#include "core/base/datetime.h"

namespace grape::net::server::snapshots {

using base::cat;
using base::Result;
using base::Status;

namespace {

constexpr uint64_t kPartBytes = 16u << 20, kPartsMax = 10'000;

std::string address_of(const settings::Settings& settings) {
    std::string endpoint = settings.s3_endpoint.empty()
                               ? cat("https://s3.", settings.s3_region, ".amazonaws.com")
                               : settings.s3_endpoint;
    while (endpoint.ends_with('/')) endpoint.pop_back();
    return cat(endpoint, "/", settings.s3_bucket);
}

std::string escape_for_url(std::string_view text) {
    std::string out;
    for (const char each : text) {
        const auto byte = static_cast<unsigned char>(each);
        const bool is_plain = std::isalnum(byte) != 0 ||
                              std::string_view("-._~").find(each) != std::string_view::npos;
        out += is_plain ? cat(each)
                        : cat('%', "0123456789ABCDEF"[byte >> 4], "0123456789ABCDEF"[byte & 15]);
    }
    return out;
}

// Returns the text of the next element with this name, and removes all up to its end. The responses
// that are read here have no attributes on such elements.
std::string_view take_element(std::string_view& xml, std::string_view name) {
    const size_t begin = xml.find(cat('<', name, '>')), end = xml.find(cat("</", name, '>'), begin);
    if (end == std::string_view::npos) return {};
    const std::string_view text = xml.substr(0, end).substr(begin + name.size() + 2);
    xml.remove_prefix(end);
    return text;
}

std::string_view element(std::string_view xml, std::string_view name) {
    return take_element(xml, name);
}

}  // namespace

Bucket::Bucket(const settings::Settings& settings)
    : address_(address_of(settings)),
      signer_{cat("aws:amz:", settings.s3_region, ":s3"), settings.s3_access_key,
              settings.s3_secret_key} {}

Result<Bucket::Response> Bucket::send_once(const char* method, const std::string& target,
                                           std::string_view body, const Sink& sink) const {
    http_client::Request request = {
        method,
        address_ + target,
        {cat("x-amz-content-sha256: ", sha256_of(body)), "content-type: application/octet-stream"},
        body,
        sink};
    request.slow_bytes_per_s = 1;
    request.slow_s = 120;
    request.signer = &signer_;
    Response response = client_.send(request);
    if (response.failure.ok()) return response;
    if (sink && !response.is_network_failure && response.was_sent) return response.failure;
    return Status::make_io("S3: ", response.failure.message());
}

// S3 asks clients to repeat requests after its own errors. A sink cannot take bytes twice.
Result<Bucket::Response> Bucket::send(const char* method, const std::string& target,
                                      std::string_view body, const Sink& sink) const {
    Result<Response> response = send_once(method, target, body, sink);
    for (const int pause_ms : {200, 1000, 3000}) {
        if (response.ok() ? response->status < 500 : sink != nullptr) break;
        std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
        response = send_once(method, target, body, sink);
    }
    if (!response.ok()) return response;
    // The end of an upload in parts can fail with status 200.
    const std::string_view code = element(element(response->body, "Error"), "Code");
    if (response->status < 300 && code.empty()) return response;
    if (code == "NoSuchKey") return Status::make_not_found("S3: there is no such object");
    return Status::make_io("S3: status ", response->status, " ", code.substr(0, 64),
                           "; check storage.snapshots_config.s3_config");
}

Status Bucket::put(const std::string& key, std::string_view bytes) const {
    return send("PUT", "/" + key, bytes).status();
}

Status Bucket::put(const std::string& key, const base::File& file) const {
    const std::string target = "/" + key;
    GRAPE_ASSIGN(const Response begun, send("POST", target + "?uploads="));
    const std::string upload = "uploadId=" + escape_for_url(element(begun.body, "UploadId"));
    const Status sent = put_parts(target, upload, file);
    if (!sent.ok())
        static_cast<void>(send("DELETE", cat(target, '?', upload)));  // the parts cost money
    return sent;
}

Status Bucket::put_parts(const std::string& target, const std::string& upload,
                         const base::File& file) const {
    GRAPE_ASSIGN(const uint64_t size, file.size());
    const uint64_t part_bytes = std::max(kPartBytes, size / kPartsMax + 1);
    std::string part, list;
    uint64_t number = 0, taken = 0;
    GRAPE_TRY(read_parts(file, [&](std::string_view bytes) -> Status {
        taken += bytes.size();
        if (part.append(bytes).size() < part_bytes && taken < size) return {};
        GRAPE_ASSIGN(const Response sent,
                     send("PUT", cat(target, "?partNumber=", ++number, '&', upload), part));
        list +=
            cat("<Part><PartNumber>", number, "</PartNumber><ETag>", sent.etag, "</ETag></Part>");
        part.clear();
        return {};
    }));
    return send("POST", cat(target, '?', upload),
                cat("<CompleteMultipartUpload>", list, "</CompleteMultipartUpload>"))
        .status();
}

Status Bucket::get(const std::string& key, const Sink& sink) const {
    return send("GET", "/" + key, {}, sink).status();
}

Status Bucket::remove(const std::string& key) const {
    return send("DELETE", "/" + key).status();
}

Result<Bucket::Listing> Bucket::list(const std::string& prefix) const {
    Listing out;
    const auto name_of = [&](std::string_view key) {
        return std::string(key.substr(std::min(prefix.size(), key.size())));
    };
    std::string token;
    do {
        GRAPE_ASSIGN(
            const Response page,
            send("GET",
                 cat("?",
                     token.empty() ? "" : cat("continuation-token=", escape_for_url(token), '&'),
                     "delimiter=%2F&list-type=2&prefix=", escape_for_url(prefix))));
        for (std::string_view rest = page.body, each;
             !(each = take_element(rest, "Contents")).empty();) {
            const int64_t time_us =
                base::parse_datetime_us(element(each, "LastModified")).value_or(0);
            out.objects.push_back({name_of(element(each, "Key")),
                                   std::strtoull(cat(element(each, "Size")).c_str(), nullptr, 10),
                                   static_cast<uint64_t>(time_us / 1000)});
        }
        for (std::string_view rest = page.body, each;
             !(each = take_element(rest, "CommonPrefixes")).empty();) {
            const std::string folder = name_of(element(each, "Prefix"));
            out.folders.push_back(folder.substr(0, folder.find('/')));
        }
        token = element(page.body, "NextContinuationToken");
    } while (!token.empty());
    return out;
}

}  // namespace grape::net::server::snapshots
