#include "capi/remote/url.h"

#include <algorithm>
#include <charconv>
#include <map>

#include "core/base/file.h"
#include "core/base/split.h"
#include "core/rest/url.h"

namespace grape::capi::remote {

using base::Result;
using base::Status;

namespace {

constexpr std::string_view kApiKeyForm = "api_key:";

// Returns "http://", "https://" or "".
std::string_view scheme_of(std::string_view text) {
    const auto is_same = [](char given, char wanted) {
        return given == wanted || (given >= 'A' && given <= 'Z' && given - 'A' + 'a' == wanted);
    };
    for (const std::string_view each : {"http://", "https://"}) {
        if (std::ranges::equal(text.substr(0, each.size()), each, is_same)) return each;
    }
    return "";
}

std::optional<uint64_t> number_up_to(uint64_t most, std::string_view text) {
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    const bool is_whole = error == std::errc() && end == text.data() + text.size();
    return is_whole && number <= most ? std::optional(number) : std::nullopt;
}

Status check_host(std::string_view host) {
    const size_t colon = host.ends_with(']') ? host.npos : host.rfind(':');
    const std::string_view name = host.substr(0, colon);
    if (name.empty()) return Status::make_invalid("path: the URL lacks a host");
    if (name.contains(':') && !(name.starts_with('[') && name.ends_with(']')))
        return Status::make_invalid("path: an address of IPv6 needs brackets, as in [::1]:6333");
    if (colon != host.npos && number_up_to(65535, host.substr(colon + 1)).value_or(0) == 0)
        return Status::make_invalid("path: the port of ", name, " must be from 1 to 65535");
    return {};
}

Result<std::vector<std::string>> read_addresses(std::string_view scheme, std::string_view rest) {
    if (rest.contains('@'))
        return Status::make_invalid("path: the URL must not have a user; add ?api_key=KEY instead");
    if (rest.contains("://")) {
        return Status::make_invalid("path: name the scheme only once, as in ", scheme,
                                    "db1:6333,db2:6333");
    }
    if (std::ranges::any_of(rest, [](unsigned char each) { return each <= ' ' || each == '#'; }))
        return Status::make_invalid("path: the URL has a space, a control character or #");
    while (rest.ends_with('/')) rest.remove_suffix(1);
    std::string_view hosts = rest.substr(0, rest.find('/'));
    const std::string_view folder = rest.substr(hosts.size());
    std::vector<std::string> out;
    do {
        const std::string_view host = base::take_until(',', hosts);
        GRAPE_TRY(check_host(host));
        out.push_back(base::cat(scheme, host, folder));
    } while (!hosts.empty());
    return out;
}

// The file is read for each new connection, when the working directory may be another one.
Status set_file(std::string_view name, const std::string& path, std::string& out) {
    if (base::system::absolute_path(path.c_str(), out) == 0 && base::exists(out)) return {};
    return Status::make_not_found("path: the file of ", name, " does not exist");
}

Status add_header(std::string_view header, std::string_view name, std::string_view value,
                  std::initializer_list<std::string_view> allowed, Url& url) {
    if (std::ranges::count(allowed, value) != 0) {
        url.headers.push_back(base::cat(header, ": ", value));
        return {};
    }
    std::string list;
    for (const std::string_view each : allowed) list += base::cat(list.empty() ? "" : ", ", each);
    return Status::make_invalid("path: ", name, " must be one of ", list);
}

Status set_parameter(const std::string& name, const std::string& value, Url& url) {
    if (value.empty()) return Status::make_invalid("path: a parameter of the URL has no value");
    GRAPE_TRY(http_client::check_header_value(value, "path"));
    if (name == "api_key") {
        url.headers.push_back("api-key: " + value);
    } else if (name == "retry_ms") {
        constexpr uint64_t kHourMs = 3'600'000;
        const std::optional<uint64_t> number = number_up_to(kHourMs, value);
        if (!number) return Status::make_invalid("path: retry_ms must be from 0 to ", kHourMs);
        url.retry_ms = *number;
    } else if (name == "consistency") {
        return add_header("x-grape-consistency", name, value, {"linearizable", "eventual"}, url);
    } else if (name == "acknowledge") {
        return add_header("x-grape-acknowledge", name, value, {"quorum", "all", "async"}, url);
    } else if (name == "ca_file" || name == "cert_file" || name == "key_file") {
        if (!url.addresses.front().starts_with("https:"))
            return Status::make_invalid("path: ", name, " needs a URL with https://");
        return set_file(name, value,
                        name == "ca_file"     ? url.tls.authorities
                        : name == "cert_file" ? url.tls.certificate
                                              : url.tls.key);
    } else {
        return Status::make_invalid("path: the URL has the unknown parameter '", name,
                                    "'; allowed: api_key, ca_file, cert_file, key_file, retry_ms, ",
                                    "consistency, acknowledge");
    }
    return {};
}

}  // namespace

bool is_url(std::string_view text) {
    return !scheme_of(text).empty();
}

Result<Url> read_url(std::string_view text, std::string_view key) {
    const std::string_view scheme = scheme_of(text);
    text.remove_prefix(scheme.size());
    Url url;
    GRAPE_ASSIGN(url.addresses, read_addresses(scheme, base::take_until('?', text)));
    // A plus sign stays as it is, because keys in Base64 have them.
    std::map<std::string, std::string> parameters;
    while (!text.empty()) {
        std::string_view value = base::take_until('&', text);
        if (value.empty()) continue;
        const std::string name = rest::decode_percent(base::take_until('=', value));
        if (!parameters.emplace(name, rest::decode_percent(value)).second)
            return Status::make_invalid("path: the URL has the parameter '", name, "' twice");
    }
    if (!key.empty() && !key.starts_with(kApiKeyForm)) {
        return Status::make_key("key: with a URL, it must have the form api_key:TEXT; only the ",
                                "server knows the key of an encrypted database");
    }
    if (!key.empty() && !parameters.emplace("api_key", key.substr(kApiKeyForm.size())).second)
        return Status::make_invalid("key: the URL has an api_key already");
    for (const auto& [name, value] : parameters) GRAPE_TRY(set_parameter(name, value, url));
    return url;
}

}  // namespace grape::capi::remote
