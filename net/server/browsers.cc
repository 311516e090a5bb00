#include "net/server/browsers.h"

#include "core/http_client/address.h"

namespace grape::net::server {

namespace {

// The owner of any other name can point it to this machine after the page has loaded.
bool is_fixed_host(std::string_view host) {
    if (host.starts_with('[')) return true;
    const std::string_view name = host.substr(0, host.find(':'));
    return name == "localhost" || name.find_first_not_of("0123456789.") == name.npos;
}

}  // namespace

// bindings/go/rest.go has the same rule; bindings/requests_of_pages.json tests both.
bool is_forged_by_page(const http::Head& head, const settings::Settings& settings) {
    const std::string_view origin = head.header("origin"), host = head.header("host");
    if (settings.has_key() || settings.enable_cors) return false;
    // A page sends no `origin` when it reads from its own host.
    if (origin.empty()) return http_client::is_loopback(settings.host) && !is_fixed_host(host);
    return !is_fixed_host(host) || !origin.ends_with(base::cat("://", host));
}

http::Headers cors_headers(const http::Head& head) {
    http::Headers headers = {{"access-control-allow-origin", "*"}};
    if (head.method == "OPTIONS") {
        headers.emplace_back("access-control-allow-methods", "*");
        headers.emplace_back("access-control-allow-headers", "*, authorization");
        headers.emplace_back("access-control-max-age", "3600");
    }
    return headers;
}

}  // namespace grape::net::server
