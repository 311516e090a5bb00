#include "storage/objects/exchange.h"

#include <algorithm>
#include <charconv>

#include "core/base/random.h"
#include "core/http_client/address.h"
#include "storage/objects/digests.h"
#include "storage/objects/pause.h"
#include "storage/objects/xml.h"

namespace grape::storage::objects {

using base::cat;
using base::Result;
using base::Status;

namespace {

bool is_one_of(std::string_view code, std::initializer_list<std::string_view> codes) {
    return std::ranges::count(codes, code) != 0;
}

bool has_only(std::string_view text, std::string_view others) {
    return std::ranges::all_of(text, [others](char each) {
        return (each >= 'a' && each <= 'z') || (each >= '0' && each <= '9') ||
               others.contains(each);
    });
}

// The random part keeps clients from coming back together.
Status pause_before(uint32_t attempt, int64_t retry_after_s, const Stop& stop) {
    constexpr uint64_t kFirstMs = 200, kMostMs = 20'000;
    const uint64_t most_ms = std::min(kFirstMs << std::min(2 * (attempt - 1), 10U), kMostMs);
    GRAPE_ASSIGN(const uint64_t random, base::random_id());
    const auto asked_ms = static_cast<uint64_t>(std::clamp<int64_t>(retry_after_s, 0, 20)) * 1000;
    return pause_for(std::max(asked_ms, most_ms / 2 + random % (most_ms / 2)), stop);
}

}  // namespace

struct Exchanger::Attempt {
    Exchange* exchange = nullptr;
    uint64_t received = 0, skipped = 0;
    std::string region = {}, true_region = {};
    bool has_other_range = false, is_signed = false;

    // A server without ranges sends the whole object.
    Status take(std::string_view part, bool is_whole) {
        const auto skips = static_cast<size_t>(
            is_whole ? std::min<uint64_t>(exchange->offset - skipped, part.size()) : 0);
        skipped += skips;
        part.remove_prefix(skips);
        const base::MutableBytes rest = exchange->out.subspan(static_cast<size_t>(received));
        std::copy_n(part.begin(), std::min(part.size(), rest.size()), rest.begin());
        received += std::min(part.size(), rest.size());
        return part.size() > rest.size() ? Status::make_limit("the range is complete") : Status();
    }
};

Exchanger::Exchanger(std::string url) : address_(std::move(url)) {}

Exchanger::Exchanger(BucketSettings settings) : settings_(std::move(settings)) {
    account_.emplace(settings_.variables, settings_.credentials, base::Clock::system());
    address_ = cat("s3://", settings_.bucket, '/', settings_.prefix);
    address_.pop_back();
    if (settings_.endpoint.empty()) settings_.endpoint = account_->endpoint("S3");
    while (settings_.endpoint.ends_with('/')) settings_.endpoint.pop_back();
    settings_.endpoint = http_client::with_scheme(settings_.endpoint);
    if (settings_.region.empty()) settings_.region = account_->region();
    region_ = settings_.region.empty() ? "us-east-1" : settings_.region;
    tls_.authorities = account_->variable("AWS_CA_BUNDLE");
    const std::string attempts = account_->variable("AWS_MAX_ATTEMPTS");
    std::from_chars(attempts.data(), attempts.data() + attempts.size(), attempts_max_);
    if (settings_.style != BucketSettings::Style::automatic) return;
    // A name with a dot does not match the certificate of Amazon's hosts.
    const bool in_host = account_->variable("AWS_VIRTUAL_HOSTED_STYLE_REQUEST") == "true" ||
                         (settings_.endpoint.empty() && has_only(settings_.bucket, "-"));
    settings_.style = in_host ? BucketSettings::Style::host : BucketSettings::Style::path;
}

Status Exchanger::check() const {
    GRAPE_TRY(http_client::check_available());
    if (!account_) return {};
    const std::string& endpoint = settings_.endpoint;
    if (settings_.bucket.empty() || escape_for_url(settings_.bucket) != settings_.bucket)
        return Status::make_invalid("bucket: '", settings_.bucket, "' is not a name of a bucket");
    if (escape_for_url(settings_.region) != settings_.region)
        return Status::make_invalid("region: '", settings_.region, "' is not a name of a region");
    const bool is_url = endpoint.starts_with("http://") || endpoint.starts_with("https://");
    if (!endpoint.empty() && (!is_url || escape_for_url(endpoint, ":/[]") != endpoint))
        return Status::make_invalid("endpoint: must be like https://host:9000");
    return {};
}

std::string Exchanger::region() {
    const base::MutexLock lock(mutex_);
    return region_;
}

std::string Exchanger::top_url(const std::string& region) const {
    if (!account_) return address_;
    std::string url = settings_.endpoint;
    if (url.empty()) url = amazon_url("s3", region);
    if (settings_.style == BucketSettings::Style::path) return cat(url, '/', settings_.bucket);
    return url.insert(url.find("://") + 3, settings_.bucket + ".");
}

Status Exchanger::prepare(Attempt& attempt, const Credentials& credentials,
                          http_client::Request& request) {
    const Exchange& exchange = *attempt.exchange;
    attempt.region = region();
    std::string url = top_url(attempt.region);
    const size_t host_at = url.find("://") + 3;
    if (!exchange.name.empty() || url.find('/', host_at) == url.npos) url += '/';
    if (!exchange.name.empty()) url += escape_for_url(settings_.prefix + exchange.name, "/");
    const size_t path_at = url.find('/', host_at);
    SignedParts parts{exchange.method, std::string_view(url).substr(path_at), exchange.query,
                      exchange.headers};
    if (!exchange.out.empty()) {
        parts.headers["range"] =
            cat("bytes=", exchange.offset, '-', exchange.offset + exchange.out.size() - 1);
        request.sink = [&attempt](std::string_view part) { return attempt.take(part, true); };
        request.range_sink = [&attempt](std::string_view part) {
            return attempt.take(part, false);
        };
    }
    attempt.is_signed = !credentials.access_key.empty();
    if (attempt.is_signed) {
        parts.headers["host"] = url.substr(host_at, path_at - host_at);
        std::string& hash = parts.headers["x-amz-content-sha256"] = "UNSIGNED-PAYLOAD";
        if (!parts.headers.contains("x-amz-checksum-crc32c")) {
            GRAPE_ASSIGN(const std::string digest, sha256(exchange.body));
            hash = to_hex(digest);
        }
        GRAPE_TRY(sign(parts, credentials, attempt.region, base::Clock::system().wall_ms()));
    }
    request.method = exchange.method;
    for (const auto& [name, value] : parts.headers) {
        GRAPE_TRY(http_client::check_header_value(value, name));
        request.headers.push_back(cat(name, ": ", value));
    }
    request.url = cat(url, exchange.query.empty() ? "" : "?", exchange.query);
    request.body = exchange.body;
    request.header_sink = [&attempt](std::string_view name, std::string_view value) {
        if (name == "x-amz-bucket-region") attempt.true_region = value;
        if (name == "content-range")
            attempt.has_other_range =
                !value.starts_with(cat("bytes ", attempt.exchange->offset, '-'));
    };
    request.body_bytes_max = ObjectStore::kSmallBytesMax;
    request.connect_timeout_ms = 5'000;
    request.slow_bytes_per_s = 1;
    request.slow_s = exchange.method == std::string_view("POST") ? 120 : 30;
    request.follows_redirects = !account_;
    request.tls = &tls_;
    return {};
}

Exchanger::Verdict Exchanger::judge_refusal(const Attempt& attempt, const std::string& place) {
    const http_client::Response& response = attempt.exchange->response;
    const int status = response.status;
    const std::string code = element_text(response.body, "Code").substr(0, 64),
                      message = element_text(response.body, "Message").substr(0, 300);
    if (status == 412) return {Status::make_conflict(place, ": was changed meanwhile")};
    if (status == 416) return {Status::make_corrupt(place, ": the object is too short")};
    if (status == 404 && (code.empty() || code == "NoSuchKey" || !account_))
        return {Status::make_not_found(place, ": there is no such object")};
    const bool lacks_keys = account_ && !attempt.is_signed && (status == 401 || status == 403);
    const Status failure = Status::make_io(
        place, ": status ", status, code.empty() ? "" : " ", code, message.empty() ? "" : ": ",
        message,
        lacks_keys ? "; the request was not signed, because no credentials were found" : "");
    if (account_ && !attempt.true_region.empty() && attempt.true_region != attempt.region &&
        has_only(attempt.true_region, "-")) {
        const base::MutexLock lock(mutex_);
        region_ = attempt.true_region;
        return {failure, true};
    }
    if (account_ && (status == 400 || status == 403)) account_->distrust();
    return {failure, (status >= 500 && status != 501) || status == 408 || status == 429 ||
                         is_one_of(code, {"InternalError", "RequestTimeout", "SlowDown",
                                          "ServiceUnavailable", "Throttling", "ThrottlingException",
                                          "RequestLimitExceeded", "PriorRequestNotComplete",
                                          "ConditionalRequestConflict", "OperationAborted",
                                          "BadDigest", "IncompleteBody", "ExpiredToken"})};
}

Exchanger::Verdict Exchanger::judge(const Attempt& attempt) {
    const Exchange& exchange = *attempt.exchange;
    const http_client::Response& response = exchange.response;
    const std::string place = cat(address_, exchange.name.empty() ? "" : "/", exchange.name);
    const bool is_range = !exchange.out.empty();
    if (response.status == 206 && attempt.has_other_range)
        return {Status::make_io(place, ": the server has sent another range")};
    if (is_range && attempt.received == exchange.out.size()) return {};
    if (response.is_network_failure)
        return {Status::make_io(place, ": ", response.failure.message()), true};
    if (!response.failure.ok()) return {response.failure};
    // The end of an upload in parts can fail with the status 200.
    const bool has_late_error =
        exchange.method == std::string_view("POST") && response.body.contains("<Error>");
    if (response.status < 200 || response.status >= 300 || has_late_error)
        return judge_refusal(attempt, place);
    return {is_range ? Status::make_corrupt(place, ": the object is too short") : Status()};
}

Result<Credentials> Exchanger::find_credentials(const Stop& stop) {
    if (!account_) return Credentials();
    for (uint32_t round = 1;; ++round) {
        Result<Credentials> found = account_->credentials(stop);
        if (found.status().code() != base::Code::busy) return found;
        if (round >= attempts_max_) return Status::make_io(found.status().message());
        GRAPE_TRY(pause_before(round, 0, stop));
    }
}

Status Exchanger::run(std::span<Exchange> exchanges, const Stop& stop) {
    std::vector<Attempt> attempts;
    for (Exchange& each : exchanges) attempts.push_back({&each});
    for (uint32_t round = 1; !attempts.empty(); ++round) {
        GRAPE_TRY(objects::check(stop));
        GRAPE_ASSIGN(const Credentials credentials, find_credentials(stop));
        std::vector<http_client::Request> requests(attempts.size());
        for (size_t i = 0; i < attempts.size(); ++i)
            GRAPE_TRY(prepare(attempts[i], credentials, requests[i]));
        requests.front().waiting = [&stop](bool) { return objects::check(stop); };
        std::vector<http_client::Response> responses = client_.send_all(requests);
        std::vector<Attempt> again;
        int64_t retry_after_s = 0;
        for (size_t i = 0; i < attempts.size(); ++i) {
            retry_after_s = std::max(retry_after_s, responses[i].retry_after_s);
            attempts[i].exchange->response = std::move(responses[i]);
            const Verdict verdict = judge(attempts[i]);
            if (!verdict.may_pass || round >= attempts_max_) GRAPE_TRY(verdict.failure);
            if (verdict.may_pass) again.push_back({attempts[i].exchange});
        }
        attempts = std::move(again);
        if (!attempts.empty()) GRAPE_TRY(pause_before(round, retry_after_s, stop));
    }
    return {};
}

}  // namespace grape::storage::objects
