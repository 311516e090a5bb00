#include "storage/objects/issuer.h"

#include <algorithm>

#include "core/base/datetime.h"
#include "core/base/json.h"
#include "core/http_client/address.h"
#include "core/http_client/client.h"
#include "storage/objects/aws.h"
#include "storage/objects/digests.h"
#include "storage/objects/xml.h"

namespace grape::storage::objects {

using base::cat;
using base::Result;
using base::Status;

namespace {

constexpr std::string_view kEcsHost = "169.254.170.2";

// Returns the body of a success.
Result<std::string> send(const Issuer& issuer, std::string_view name,
                         http_client::Request request) {
    const http_client::TlsFiles tls{issuer.authorities, "", ""};
    request.timeout_ms = 30'000;
    request.connect_timeout_ms = 5'000;
    request.tls = &tls;
    request.waiting = [&issuer](bool) { return check(issuer.stop); };
    http_client::Response response = http_client::Client().send(request);
    if (response.is_network_failure)
        return Status::make_busy(name, ": ", response.failure.message());
    if (!response.failure.ok()) return response.failure.with_context(name);
    if (response.status == 200) return std::move(response.body);
    const std::string code = element_text(response.body, "Code").substr(0, 64);
    const bool may_pass = response.status >= 500 || response.status == 429 ||
                          code.starts_with("Throttling") || code == "IDPCommunicationError";
    return Status(may_pass ? base::Code::busy : base::Code::io,
                  cat(name, ": status ", response.status, " ", code, ": ",
                      element_text(response.body, "Message").substr(0, 300)));
}

Result<IssuedCredentials> issued(const Issuer& issuer, std::string_view name,
                                 Credentials credentials, std::string_view expiration) {
    const int64_t end_us = base::parse_datetime_us(expiration).value_or(0);
    if (credentials.access_key.empty() || credentials.secret_key.empty() || end_us <= 0)
        return Status::make_io(name, ": the reply has no credentials");
    const uint64_t end_ms = static_cast<uint64_t>(end_us) / 1000;
    return IssuedCredentials{std::move(credentials), issuer.clock.wall_ms() / 2 + end_ms / 2,
                             end_ms};
}

std::string form_of(std::string_view action, const Role& role) {
    return cat("Action=", action, "&Version=2011-06-15&RoleArn=", escape_for_url(role.arn),
               "&RoleSessionName=",
               escape_for_url(role.session_name.empty() ? "grape" : role.session_name));
}

Result<IssuedCredentials> ask_sts(const Issuer& issuer, http_client::Request request) {
    GRAPE_ASSIGN(const std::string xml, send(issuer, "STS", std::move(request)));
    return issued(issuer, "STS",
                  {element_text(xml, "AccessKeyId"), element_text(xml, "SecretAccessKey"),
                   element_text(xml, "SessionToken")},
                  element_text(xml, "Expiration"));
}

}  // namespace

Result<IssuedCredentials> Issuer::exchange_token(const Role& role, std::string_view token) const {
    const std::string body = cat(form_of("AssumeRoleWithWebIdentity", role),
                                 "&WebIdentityToken=", escape_for_url(token));
    return ask_sts(*this, {"POST", http_client::with_scheme(sts_url), {}, body});
}

Result<IssuedCredentials> Issuer::assume_role(const Role& role, const Credentials& own) const {
    std::string body = form_of("AssumeRole", role), url = http_client::with_scheme(sts_url);
    if (!role.external_id.empty()) body += cat("&ExternalId=", escape_for_url(role.external_id));
    const size_t host_at = url.find("://") + 3;
    if (url.find('/', host_at) == url.npos) url += '/';
    const size_t path_at = url.find('/', host_at);
    GRAPE_ASSIGN(const std::string digest, sha256(body));
    SignedParts parts{.method = "POST",
                      .path = std::string_view(url).substr(path_at),
                      .query = "",
                      .headers = {{"host", url.substr(host_at, path_at - host_at)},
                                  {"content-type", "application/x-www-form-urlencoded"},
                                  {"x-amz-content-sha256", to_hex(digest)}},
                      .service = "sts"};
    GRAPE_TRY(sign(parts, own, region, clock.wall_ms()));
    http_client::Request request{"POST", url, {}, body};
    for (const auto& [name, value] : parts.headers) {
        GRAPE_TRY(http_client::check_header_value(value, name));
        request.headers.push_back(cat(name, ": ", value));
    }
    return ask_sts(*this, std::move(request));
}

Result<IssuedCredentials> Issuer::ask_container(const std::string& url,
                                                std::string_view token) const {
    constexpr std::string_view kName = "the credentials of the container";
    GRAPE_TRY(http_client::check_header_value(token, "AWS_CONTAINER_AUTHORIZATION_TOKEN"));
    http_client::Request request{"GET", url};
    request.bypasses_proxy = true;
    if (!token.empty()) request.headers.push_back(cat("authorization: ", token));
    GRAPE_ASSIGN(const std::string body, send(*this, kName, std::move(request)));
    const Result<base::JsonValue> reply = base::parse_json(body);
    const auto text_of = [&reply](std::string_view name) {
        const base::JsonValue* const found =
            reply.ok() && reply->is(base::JsonKind::object) ? reply->find(name) : nullptr;
        return found != nullptr && found->is(base::JsonKind::string) ? found->as_string()
                                                                     : std::string();
    };
    return issued(*this, kName,
                  {text_of("AccessKeyId"), text_of("SecretAccessKey"), text_of("Token")},
                  text_of("Expiration"));
}

Result<std::string> container_url(std::string_view relative_uri, std::string_view full_uri) {
    if (!relative_uri.empty()) {
        if (relative_uri.starts_with('/')) return cat("http://", kEcsHost, relative_uri);
        return Status::make_invalid("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: must begin with /");
    }
    const std::string_view host = http_client::host_of(full_uri);
    const bool is_near = http_client::is_loopback(full_uri) || host == kEcsHost ||
                         host == "169.254.170.23" || host == "fd00:ec2::23";
    if (full_uri.starts_with("https://") ||
        (full_uri.starts_with("http://") && is_near && !full_uri.contains('@')))
        return std::string(full_uri);
    return Status::make_invalid("AWS_CONTAINER_CREDENTIALS_FULL_URI: must be an https:// address, ",
                                "or an http:// address of this machine or of Amazon's agent");
}

}  // namespace grape::storage::objects
