#include "net/server/settings/tracing.h"

#include <algorithm>
#include <charconv>

#include "core/base/split.h"
#include "core/base/utf8.h"
#include "core/rest/url.h"
#include "net/server/settings/variables.h"

namespace grape::net::server::settings {

namespace {

std::string_view without_spaces(std::string_view text) {
    while (text.starts_with(' ')) text.remove_prefix(1);
    while (text.ends_with(' ')) text.remove_suffix(1);
    return text;
}

base::Result<Pairs> read_pairs(std::string_view text, std::string_view field) {
    const auto is_in_name = [](unsigned char each) {
        return each > ' ' && each < 127 && each != ':';
    };
    Pairs out;
    while (!text.empty()) {
        std::string_view pair = without_spaces(base::take_until(',', text));
        if (pair.empty()) continue;
        const bool has_value = pair.contains('=');
        const std::string_view name = without_spaces(base::take_until('=', pair));
        std::string value = rest::decode_percent(without_spaces(pair));
        if (!has_value || name.empty() || !std::ranges::all_of(name, is_in_name) ||
            base::printable(value) != value) {
            return base::Status::make_invalid(
                field, ": expected NAME=VALUE with commas between them, and no control characters");
        }
        out.emplace_back(name, std::move(value));
    }
    return out;
}

base::Status read_sampler(std::string_view sampler, std::string_view argument, Settings& out) {
    constexpr std::string_view kParent = "parentbased_";
    if (!sampler.empty()) out.trace_follows_parent = sampler.starts_with(kParent);
    if (sampler.starts_with(kParent)) sampler.remove_prefix(kParent.size());
    if (sampler == "always_on" || sampler == "always_off") {
        out.trace_ratio = sampler == "always_on" ? 1 : 0;
        return {};
    }
    if (!sampler.empty() && sampler != "traceidratio")
        return base::Status::make_invalid("OTEL_TRACES_SAMPLER: '", sampler, "' is not supported");
    if (argument.empty()) return {};
    const char *const first = argument.data(), *const end = first + argument.size();
    const auto [last, error] = std::from_chars(first, end, out.trace_ratio);
    if (error == std::errc() && last == end && out.trace_ratio >= 0 && out.trace_ratio <= 1)
        return {};
    return base::Status::make_invalid("OTEL_TRACES_SAMPLER_ARG: '", argument,
                                      "' is not a number from 0 to 1");
}

base::Status read_exporter(const std::vector<std::string>& environment, Settings& out) {
    const auto get = [&](std::string_view name) {
        return value_of(environment, base::cat("OTEL_", name));
    };
    // The variable for traces overrides that for all signals.
    const auto of_exporter = [&](std::string_view name) {
        const std::string_view own = get(base::cat("EXPORTER_OTLP_TRACES_", name));
        return own.empty() ? get(base::cat("EXPORTER_OTLP_", name)) : own;
    };
    for (const auto& [value, member] :
         {std::pair(of_exporter("HEADERS"), &Settings::trace_headers),
          std::pair(get("SERVICE_NAME"), &Settings::trace_service),
          std::pair(get("RESOURCE_ATTRIBUTES"), &Settings::trace_resource)}) {
        if (!value.empty()) out.*member = value;
    }
    if (const std::string_view url = of_exporter("ENDPOINT"); !url.empty()) {
        out.trace_endpoint = url;
        if (get("EXPORTER_OTLP_TRACES_ENDPOINT").empty())
            out.trace_endpoint += url.ends_with('/') ? "v1/traces" : "/v1/traces";
        if (of_exporter("PROTOCOL") == "grpc")
            return base::Status::make_unsupported(
                "OTEL_EXPORTER_OTLP_PROTOCOL: must be http/protobuf");
    }
    GRAPE_TRY(read_sampler(get("TRACES_SAMPLER"), get("TRACES_SAMPLER_ARG"), out));
    return check_tracing(out);
}

}  // namespace

void read_otel_variables(const std::vector<std::string>& environment, Loaded& out) {
    const std::string_view disabled = value_of(environment, "OTEL_SDK_DISABLED"),
                           exporters = value_of(environment, "OTEL_TRACES_EXPORTER");
    const auto is_same = [](char given, char wanted) { return (given | 0x20) == wanted; };
    if (std::ranges::equal(disabled, std::string_view("true"), is_same) ||
        (!exporters.empty() && !exporters.contains("otlp"))) {
        out.settings.trace_endpoint.clear();
        return;
    }
    if (!check_tracing(out.settings).ok()) return;  // the mistake is in the file
    Settings changed = out.settings;
    const base::Status status = read_exporter(environment, changed);
    if (status.ok()) {
        out.settings = std::move(changed);
    } else {
        out.warnings.push_back(base::cat(status.message(), "; the OTEL_ variables are ignored"));
    }
}

base::Status check_tracing(const Settings& settings) {
    const std::string& url = settings.trace_endpoint;
    if (!url.empty() && !url.starts_with("http://") && !url.starts_with("https://"))
        return base::Status::make_invalid("tracing.endpoint: must begin with http:// or https://");
    if (base::printable(settings.trace_service) != settings.trace_service)
        return base::Status::make_invalid(
            "tracing.service_name: must be UTF-8 without control characters");
    GRAPE_TRY(read_headers(settings.trace_headers).status());
    return read_pairs(settings.trace_resource, "tracing.resource_attributes").status();
}

base::Result<Pairs> read_headers(std::string_view text) {
    return read_pairs(text, "tracing.headers");
}

Pairs resource_of(const Settings& settings) {
    constexpr std::string_view kName = "service.name";
    Pairs out = read_pairs(settings.trace_resource, "").value();
    auto name = std::ranges::find(out, kName, &Pairs::value_type::first);
    if (name == out.end()) name = out.emplace(out.end(), kName, "grape");
    if (!settings.trace_service.empty()) name->second = settings.trace_service;
    return out;
}

}  // namespace grape::net::server::settings
