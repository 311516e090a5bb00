#include "net/cluster/host/options.h"

#include <algorithm>

#include "core/http_client/address.h"

namespace grape::net::cluster::host {

std::string Options::listening_host(const Catalogue& catalogue, NodeId self) const {
    if (!host.empty()) return host;
    std::vector<std::string> all = {address};  // the likeliest address of this node comes first
    if (catalogue.nodes.contains(self)) all.push_back(catalogue.nodes.at(self).address);
    all.insert(all.end(), founders.begin(), founders.end());
    for (const auto& [id, node] : catalogue.nodes) all.push_back(node.address);
    std::erase(all, "");
    if (!std::ranges::all_of(all, http_client::is_loopback) ||
        (!join.empty() && !http_client::is_loopback(join)))
        return "0.0.0.0";
    const auto own = std::ranges::find_if(
        all, [this](const std::string& each) { return each.ends_with(base::cat(':', port)); });
    return own == all.end() ? "127.0.0.1" : std::string(http_client::host_of(*own));
}

}  // namespace grape::net::cluster::host
