#include "core/http_client/address.h"

#include <algorithm>

#include "core/base/cat.h"

namespace grape::http_client {

namespace {

// Returns the length of the scheme with its `://`, or 0.
size_t scheme_length(std::string_view address) {
    const size_t end = address.find_first_of(":/?#@");
    return end != address.npos && address.substr(end).starts_with("://") ? end + 3 : 0;
}

}  // namespace

std::string_view host_of(std::string_view address) {
    address.remove_prefix(scheme_length(address));
    address = address.substr(0, address.find_first_of("/?#"));
    if (const size_t at = address.rfind('@'); at != address.npos) address.remove_prefix(at + 1);
    if (address.starts_with('[')) return address.substr(1, address.find(']') - 1);
    const bool is_ipv6 = std::ranges::count(address, ':') > 1;
    return is_ipv6 ? address : address.substr(0, address.find(':'));
}

bool is_loopback(std::string_view address) {
    std::string host(host_of(address));
    for (char& each : host)
        each = each >= 'A' && each <= 'Z' ? static_cast<char>(each | 0x20) : each;
    return host == "localhost" || host.ends_with(".localhost") || host == "::1" ||
           (host.starts_with("127.") && host.find_first_not_of("0123456789.") == host.npos);
}

std::string with_scheme(std::string_view address) {
    if (address.empty() || scheme_length(address) != 0) return std::string(address);
    return base::cat(is_loopback(address) ? "http://" : "https://", address);
}

}  // namespace grape::http_client
