#include "storage/objects/aws.h"

#include <algorithm>
#include <cstdlib>

#include "core/base/datetime.h"
#include "core/base/file.h"
#include "core/base/split.h"
#include "core/http_client/client.h"
#include "storage/crypto/placeholder.h"
#include "storage/objects/digests.h"
#include "storage/objects/xml.h"

namespace grape::storage::objects {

using base::cat;
using base::Result;
using base::Status;

namespace {

constexpr uint64_t kMinuteMs = 60'000;

std::string_view trimmed(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

// Follows symbolic links, because container platforms provide secrets in this way.
Result<std::string> read_settings_file(const std::string& path) {
    constexpr uint64_t kBytesMax = 1u << 20;
    GRAPE_ASSIGN(const base::File file,
                 base::File::open(base::Path(path).read_only(), base::File::Mode::read, nullptr));
    GRAPE_ASSIGN(const uint64_t size, file.size());
    std::string text(static_cast<size_t>(std::min(size, kBytesMax)), '\0');
    GRAPE_TRY(file.read_at(0, base::as_mutable_bytes(text)));
    return text;
}

void read_section(std::string_view text, std::string_view wanted, Variables& out) {
    for (bool is_inside = false; !text.empty();) {
        std::string_view line = trimmed(base::take_until('\n', text));
        if (line.starts_with('[')) {
            is_inside = trimmed(line.substr(1, line.find(']') - 1)) == wanted;
        } else if (is_inside && !line.starts_with('#') && !line.starts_with(';')) {
            const std::string name(trimmed(base::take_until('=', line)));
            out[name] = trimmed(line);
        }
    }
}

}  // namespace

Variables aws_variables() {
    Variables out;
    for (const char* const name : {"AWS_ACCESS_KEY_ID",
                                   "AWS_SECRET_ACCESS_KEY",
                                   "AWS_SESSION_TOKEN",
                                   "AWS_REGION",
                                   "AWS_DEFAULT_REGION",
                                   "AWS_ENDPOINT_URL",
                                   "AWS_ENDPOINT_URL_S3",
                                   "AWS_ENDPOINT_URL_STS",
                                   "AWS_ENDPOINT",
                                   "AWS_PROFILE",
                                   "AWS_SHARED_CREDENTIALS_FILE",
                                   "AWS_CONFIG_FILE",
                                   "AWS_WEB_IDENTITY_TOKEN_FILE",
                                   "AWS_ROLE_ARN",
                                   "AWS_ROLE_SESSION_NAME",
                                   "AWS_CA_BUNDLE",
                                   "AWS_MAX_ATTEMPTS",
                                   "AWS_VIRTUAL_HOSTED_STYLE_REQUEST",
                                   "HOME",
                                   "USERPROFILE"}) {
        // NOLINTNEXTLINE(concurrency-mt-unsafe): unsafe only while the program changes variables
        if (const char* const value = std::getenv(name)) out[name] = value;
    }
    return out;
}

std::string AwsAccount::variable(std::string_view name) const {
    const auto found = variables_.find(name);
    return found == variables_.end() ? "" : std::string(trimmed(found->second));
}

Variables AwsAccount::profile() const {
    const std::string name = variable("AWS_PROFILE").empty() ? "default" : variable("AWS_PROFILE");
    const std::string home = variable(variable("HOME").empty() ? "USERPROFILE" : "HOME");
    const auto text_of = [&](std::string_view path_variable, std::string_view usual) {
        std::string path = variable(path_variable);
        if (path.empty() && !home.empty()) path = cat(home, "/.aws/", usual);
        Result<std::string> text = read_settings_file(path);
        return text.ok() ? std::move(text).value() : "";
    };
    Variables out;
    const std::string config = text_of("AWS_CONFIG_FILE", "config");
    if (name == "default") read_section(config, name, out);
    read_section(config, "profile " + name, out);
    read_section(text_of("AWS_SHARED_CREDENTIALS_FILE", "credentials"), name, out);
    return out;
}

std::string AwsAccount::region() const {
    for (const char* const name : {"AWS_REGION", "AWS_DEFAULT_REGION"}) {
        if (!variable(name).empty()) return variable(name);
    }
    return profile()["region"];
}

std::string AwsAccount::endpoint(std::string_view service) const {
    for (const std::string& name : {cat("AWS_ENDPOINT_URL_", service), cat("AWS_ENDPOINT_URL"),
                                    cat(service == "S3" ? "AWS_ENDPOINT" : "")}) {
        if (!variable(name).empty()) return variable(name);
    }
    return profile()["endpoint_url"];
}

bool AwsAccount::names_credentials() const {
    const auto has = [this](const char* name) {
        return !variable(name).empty() && !crypto::has_placeholder(variable(name));
    };
    if (!given_.access_key.empty()) return true;
    if (!variable("AWS_ACCESS_KEY_ID").empty())
        return has("AWS_ACCESS_KEY_ID") && has("AWS_SECRET_ACCESS_KEY");
    Variables all = profile();
    return has("AWS_WEB_IDENTITY_TOKEN_FILE") || !all["web_identity_token_file"].empty() ||
           !all["aws_access_key_id"].empty();
}

Result<AwsAccount::Found> AwsAccount::assume_role(const std::string& role,
                                                  const std::string& token_file,
                                                  const Stop& stop) const {
    const Result<std::string> token = read_settings_file(token_file);
    if (!token.ok()) return Status::make_io("the token for S3: ", token.status().message());
    const std::string session = variable("AWS_ROLE_SESSION_NAME"), area = region();
    const std::string body =
        cat("Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=", escape_for_url(role),
            "&RoleSessionName=", escape_for_url(session.empty() ? "grape" : session),
            "&WebIdentityToken=", escape_for_url(trimmed(*token)));
    const http_client::TlsFiles tls{variable("AWS_CA_BUNDLE"), "", ""};
    http_client::Request request{"POST", endpoint("STS"), {}, body};
    if (request.url.empty())
        request.url = cat("https://sts.", area, area.empty() ? "" : ".", "amazonaws.com/");
    request.timeout_ms = 30'000;
    request.tls = &tls;
    request.waiting = [&stop](bool) { return check(stop); };
    const http_client::Response response = http_client::Client().send(request);
    if (!response.failure.ok()) return response.failure.with_context("STS");
    const std::string_view xml = response.body;
    Found out{{element_text(xml, "AccessKeyId"), element_text(xml, "SecretAccessKey"),
               element_text(xml, "SessionToken")}};
    const auto end_us = base::parse_datetime_us(element_text(xml, "Expiration"));
    if (response.status != 200 || out.credentials.access_key.empty() || end_us.value_or(0) <= 0) {
        return Status::make_io("STS: status ", response.status, " ",
                               element_text(xml, "Code").substr(0, 64), ": ",
                               element_text(xml, "Message").substr(0, 300));
    }
    out.end_ms = static_cast<uint64_t>(*end_us) / 1000;
    out.renew_ms = clock_.wall_ms() / 2 + out.end_ms / 2;
    return out;
}

Result<AwsAccount::Found> AwsAccount::find(const Stop& stop) const {
    if (!given_.access_key.empty()) return Found{given_, UINT64_MAX};
    if (!variable("AWS_ACCESS_KEY_ID").empty()) {
        if (!names_credentials()) {
            return Status::make_invalid(
                "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY: one is empty, or looks like a "
                "variable that was not expanded");
        }
        return Found{{variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY"),
                      variable("AWS_SESSION_TOKEN")},
                     UINT64_MAX};
    }
    if (const std::string file = variable("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty())
        return assume_role(variable("AWS_ROLE_ARN"), file, stop);
    Variables all = profile();
    if (!all["web_identity_token_file"].empty())
        return assume_role(all["role_arn"], all["web_identity_token_file"], stop);
    if (all["aws_access_key_id"].empty() && !variable("AWS_PROFILE").empty())
        return Status::make_io("AWS_PROFILE: '", variable("AWS_PROFILE"), "' has no access key");
    // Another program may renew the keys in the file.
    return Found{{all["aws_access_key_id"], all["aws_secret_access_key"], all["aws_session_token"]},
                 clock_.wall_ms() + kMinuteMs};
}

Result<Credentials> AwsAccount::credentials(const Stop& stop) {
    const uint64_t now_ms = clock_.wall_ms();
    {
        const base::MutexLock lock(mutex_);
        if (now_ms < found_.renew_ms) return found_.credentials;
    }
    Result<Found> renewed = find(stop);
    const base::MutexLock lock(mutex_);
    if (renewed.ok()) {
        found_ = *renewed;
    } else if (now_ms < found_.end_ms) {
        found_.renew_ms = std::min(now_ms + kMinuteMs, found_.end_ms);
    } else {
        return renewed.status();
    }
    return found_.credentials;
}

void AwsAccount::distrust() {
    const base::MutexLock lock(mutex_);
    found_.renew_ms = 0;
}

Status sign(SignedParts& parts, const Credentials& credentials, std::string_view region,
            uint64_t wall_ms) {
    std::string time = base::time_text(wall_ms / 1000 * 1000);
    time.erase(time.find('.'), 4);
    std::erase_if(time, [](char each) { return each == '-' || each == ':'; });
    parts.headers["x-amz-date"] = time;
    if (!credentials.session_token.empty())
        parts.headers["x-amz-security-token"] = credentials.session_token;
    std::string lines, names;
    for (const auto& [name, value] : parts.headers) {
        lines += cat(name, ':', value, '\n');
        names += cat(names.empty() ? "" : ";", name);
    }
    GRAPE_ASSIGN(const std::string hash,
                 sha256(cat(parts.method, '\n', parts.path, '\n', parts.query, '\n', lines, '\n',
                            names, '\n', parts.headers["x-amz-content-sha256"])));
    const std::string scope = cat(time.substr(0, 8), '/', region, "/s3/aws4_request");
    std::string key = "AWS4" + credentials.secret_key;
    for (std::string_view rest = scope; !rest.empty();) {
        GRAPE_ASSIGN(key, hmac_sha256(key, base::take_until('/', rest)));
    }
    GRAPE_ASSIGN(const std::string signature, hmac_sha256(key, cat("AWS4-HMAC-SHA256\n", time, '\n',
                                                                   scope, '\n', to_hex(hash))));
    parts.headers["authorization"] =
        cat("AWS4-HMAC-SHA256 Credential=", credentials.access_key, '/', scope,
            ", SignedHeaders=", names, ", Signature=", to_hex(signature));
    return {};
}

}  // namespace grape::storage::objects
