#include "storage/objects/aws.h"

#include <algorithm>
#include <cstdlib>

#include "core/base/datetime.h"
#include "core/base/file.h"
#include "core/base/split.h"
#include "storage/crypto/placeholder.h"
#include "storage/objects/digests.h"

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

// Names get lower case. A line that is indented more than its name belongs to it, and gives a name
// such as `s3.endpoint_url`.
void read_section(std::string_view text, std::string_view wanted, Variables& out) {
    std::string outer;
    size_t outer_indent = 0;
    for (bool is_inside = false; !text.empty();) {
        const std::string_view whole = base::take_until('\n', text);
        std::string_view line = trimmed(whole);
        if (line.empty() || line.starts_with('#') || line.starts_with(';')) continue;
        if (line.starts_with('[')) {
            is_inside = trimmed(line.substr(1, line.find(']') - 1)) == wanted;
            outer.clear();
            continue;
        }
        const size_t indent = whole.find_first_not_of(" \t");
        const size_t end = std::min(line.find_first_of("=:"), line.size());
        std::string name(trimmed(line.substr(0, end)));
        for (char& each : name) {
            if (each >= 'A' && each <= 'Z') each = static_cast<char>(each - 'A' + 'a');
        }
        if (!outer.empty() && indent > outer_indent) {
            name = cat(outer, '.', name);
        } else {
            outer = name;
            outer_indent = indent;
        }
        if (is_inside) out[name] = trimmed(line.substr(std::min(end + 1, line.size())));
    }
}

std::string value_of(const Variables& all, std::string_view name) {
    const auto found = all.find(name);
    return found == all.end() ? "" : std::string(trimmed(found->second));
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
                                   "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
                                   "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                                   "AWS_CONTAINER_AUTHORIZATION_TOKEN",
                                   "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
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

std::string amazon_url(std::string_view service, std::string_view region) {
    const char* const domain = region.starts_with("cn-")     ? "amazonaws.com.cn"
                               : region.starts_with("eusc-") ? "amazonaws.eu"
                                                             : "amazonaws.com";
    return cat("https://", service, '.', region, region.empty() ? "" : ".", domain);
}

std::string AwsAccount::variable(std::string_view name) const {
    return value_of(variables_, name);
}

std::string AwsAccount::profile_name() const {
    return variable("AWS_PROFILE").empty() ? "default" : variable("AWS_PROFILE");
}

std::string AwsAccount::settings_text(std::string_view path_variable,
                                      std::string_view usual) const {
    const std::string home = variable(variable("HOME").empty() ? "USERPROFILE" : "HOME");
    std::string path = variable(path_variable);
    if (path.empty() && !home.empty()) path = cat(home, "/.aws/", usual);
    Result<std::string> text = read_settings_file(path);
    return text.ok() ? std::move(text).value() : "";
}

// Has the settings of its section `services` too.
Variables AwsAccount::profile(const std::string& name) const {
    Variables out;
    const std::string config = settings_text("AWS_CONFIG_FILE", "config");
    if (name == "default") read_section(config, name, out);
    read_section(config, "profile " + name, out);
    read_section(settings_text("AWS_SHARED_CREDENTIALS_FILE", "credentials"), name, out);
    if (out.contains("services")) read_section(config, "services " + out["services"], out);
    return out;
}

std::string AwsAccount::region() const {
    for (const char* const name : {"AWS_REGION", "AWS_DEFAULT_REGION"}) {
        if (!variable(name).empty()) return variable(name);
    }
    return value_of(profile(profile_name()), "region");
}

std::string AwsAccount::endpoint(std::string_view service) const {
    const bool is_s3 = service == "S3";
    for (const std::string& name : {cat("AWS_ENDPOINT_URL_", service), cat("AWS_ENDPOINT_URL"),
                                    cat(is_s3 ? "AWS_ENDPOINT" : "")}) {
        if (!variable(name).empty()) return variable(name);
    }
    const Variables all = profile(profile_name());
    const std::string own = value_of(all, is_s3 ? "s3.endpoint_url" : "sts.endpoint_url");
    return own.empty() ? value_of(all, "endpoint_url") : own;
}

bool AwsAccount::names_container() const {
    return !variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI").empty() ||
           !variable("AWS_CONTAINER_CREDENTIALS_FULL_URI").empty();
}

bool AwsAccount::names_credentials() const {
    const auto has = [this](const char* name) {
        return !variable(name).empty() && !crypto::has_placeholder(variable(name));
    };
    if (!given_.access_key.empty()) return true;
    if (!variable("AWS_ACCESS_KEY_ID").empty())
        return has("AWS_ACCESS_KEY_ID") && has("AWS_SECRET_ACCESS_KEY");
    Variables all = profile(profile_name());
    return has("AWS_WEB_IDENTITY_TOKEN_FILE") || names_container() || !all["role_arn"].empty() ||
           !all["aws_access_key_id"].empty();
}

Issuer AwsAccount::issuer(const Stop& stop) const {
    const std::string area = region(), url = endpoint("STS");
    return {.sts_url = url.empty() ? amazon_url("sts", area) : url,
            .region = area.empty() ? "us-east-1" : area,
            .authorities = variable("AWS_CA_BUNDLE"),
            .clock = clock_,
            .stop = stop};
}

Result<AwsAccount::Found> AwsAccount::from_variables() const {
    if (variable("AWS_ACCESS_KEY_ID").empty() || !names_credentials()) {
        return Status::make_invalid(
            "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY: one is empty, or looks like a "
            "variable that was not expanded");
    }
    return Found{{variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY"),
                  variable("AWS_SESSION_TOKEN")},
                 UINT64_MAX};
}

Result<AwsAccount::Found> AwsAccount::from_web_identity(const Role& role,
                                                        const std::string& token_file,
                                                        const Stop& stop) const {
    const Result<std::string> token = read_settings_file(token_file);
    if (!token.ok()) return Status::make_io("the token for S3: ", token.status().message());
    return issuer(stop).exchange_token(role, trimmed(*token));
}

Result<AwsAccount::Found> AwsAccount::from_container(const Stop& stop) const {
    GRAPE_ASSIGN(const std::string url,
                 container_url(variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"),
                               variable("AWS_CONTAINER_CREDENTIALS_FULL_URI")));
    const std::string file = variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
    const Result<std::string> token =
        file.empty() ? variable("AWS_CONTAINER_AUTHORIZATION_TOKEN") : read_settings_file(file);
    if (!token.ok()) return Status::make_io("the token for S3: ", token.status().message());
    return issuer(stop).ask_container(url, trimmed(*token));
}

// Returns the credentials with which the role of the profile `name` is assumed.
Result<AwsAccount::Found> AwsAccount::from_source_of(const Variables& role, const std::string& name,
                                                     int depth, const Stop& stop) const {
    constexpr int kDepthMax = 8;
    const std::string other = value_of(role, "source_profile"),
                      source = value_of(role, "credential_source");
    if (!other.empty() && depth < kDepthMax) return from_profile(other, depth + 1, stop);
    if (source == "Environment") return from_variables();
    if (source == "EcsContainer") return from_container(stop);
    return Status::make_io("the profile '", name, "' has a role_arn, so it needs a source_profile ",
                           "that leads to keys, or the credential_source Environment or ",
                           "EcsContainer");
}

// The keys of a source come before its role, and those of the first profile after it.
Result<AwsAccount::Found> AwsAccount::from_profile(const std::string& name, int depth,
                                                   const Stop& stop) const {
    Variables all = profile(name);
    const Role role{all["role_arn"], all["role_session_name"], all["external_id"]};
    const bool has_keys = !all["aws_access_key_id"].empty();
    const bool has_source = all.contains("source_profile") || all.contains("credential_source");
    if (!all["web_identity_token_file"].empty())
        return from_web_identity(role, all["web_identity_token_file"], stop);
    if (!role.arn.empty() && (!has_keys || (depth == 0 && has_source))) {
        GRAPE_ASSIGN(const Found source, from_source_of(all, name, depth, stop));
        return issuer(stop).assume_role(role, source.credentials);
    }
    if (!has_keys && depth == 0 && names_container()) return from_container(stop);
    if (!has_keys && (depth != 0 || !variable("AWS_PROFILE").empty()))
        return Status::make_io("AWS_PROFILE: '", name, "' has no access key");
    // Another program may renew the keys in the file.
    return Found{{all["aws_access_key_id"], all["aws_secret_access_key"], all["aws_session_token"]},
                 clock_.wall_ms() + kMinuteMs};
}

Result<AwsAccount::Found> AwsAccount::find(const Stop& stop) const {
    if (!given_.access_key.empty()) return Found{given_, UINT64_MAX};
    if (!variable("AWS_ACCESS_KEY_ID").empty()) return from_variables();
    if (const std::string file = variable("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty()) {
        return from_web_identity({variable("AWS_ROLE_ARN"), variable("AWS_ROLE_SESSION_NAME"), ""},
                                 file, stop);
    }
    return from_profile(profile_name(), 0, stop);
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
    const std::string scope =
        cat(time.substr(0, 8), '/', region, '/', parts.service, "/aws4_request");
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
