#include "net/server/settings/qdrant_forms.h"

#include "core/base/file.h"
#include "core/base/split.h"

namespace grape::net::server::settings {

using base::Status;

namespace {

bool is_url(std::string_view text) {
    return text.starts_with("http://") || text.starts_with("https://");
}

std::string address_in(std::string_view url) {
    if (is_url(url)) url.remove_prefix(url.find("//") + 2);
    return std::string(url.substr(0, url.find('/')));
}

// Applications use the same names for the address of a server, so they need cluster.enabled.
void read_variables(const std::vector<std::string>& environment, Settings& out) {
    for (std::string_view value : environment) {
        const std::string_view name = base::take_until('=', value);
        if (name == "QDRANT_URI" && out.uri.empty()) out.uri = value;
        if (name == "QDRANT_BOOTSTRAP" && out.bootstrap.empty() && out.join.empty())
            out.bootstrap = value;
    }
}

}  // namespace

std::string_view without_modules(std::string_view log_level) {
    if (!log_level.contains('=')) return log_level;
    std::string_view general = "info";
    while (!log_level.empty()) {
        std::string_view part = base::take_until(',', log_level);
        while (part.starts_with(' ')) part.remove_prefix(1);
        if (!part.empty() && !part.contains('=')) general = part;
    }
    return general;
}

Status adopt_qdrant_cluster(const std::vector<std::string>& environment, Settings& given) {
    if (given.default_replicas == 0) given.default_replicas = given.qdrant_replicas;
    if (given.is_cluster) read_variables(environment, given);
    const std::string own = address_in(given.uri);
    if (is_url(given.bootstrap) && !given.bootstrap.contains(',')) {
        const std::string other = address_in(std::exchange(given.bootstrap, ""));
        if (other != own && given.join.empty()) given.join = other;
    }
    if (!given.is_cluster && own.empty()) return {};
    if (given.storage_path.empty()) given.storage_path = "./storage";
    if (given.peer_address.empty()) given.peer_address = own;
    if (!given.bootstrap.empty() || !given.join.empty()) return {};
    const base::Path directory(given.storage_path);
    if (base::exists(directory / "GRAPE") && (own.empty() || given.cluster_token.empty())) {
        return Status::make_invalid(
            "cluster.enabled: the directory has the database of a single server; add --uri and "
            "cluster.token to make it the first node, or remove the settings for a cluster");
    }
    if (own.empty() && !base::exists(directory / "log/GRAPE")) {
        return Status::make_invalid(
            "cluster.enabled: the first node needs --uri, and the others --bootstrap");
    }
    given.bootstrap = own;
    return {};
}

}  // namespace grape::net::server::settings
