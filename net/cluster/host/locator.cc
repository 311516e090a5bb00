#include "net/cluster/host/locator.h"

#include <algorithm>

#include "core/base/nomem.h"
#include "net/cluster/host/founding.h"

namespace grape::net::cluster::host {

namespace {

constexpr uint64_t kRoundMs = 1000;

}  // namespace

bool Locator::is_at(const NodeRecord& node, const std::string& address) const {
    const base::Result<Contact> found = contact(network_, address);
    return found.ok() && found->identity.key == node.key;
}

std::string Locator::own_address(const NodeRecord& own) const {
    if (!options_.address.empty()) return options_.address;
    if (std::ranges::count(options_.founders, own.address) != 0) return own.address;
    for (const std::string& each : options_.founders) {
        if (is_at(own, each)) return each;
    }
    return own.address;
}

base::Status Locator::start(std::string own_address) {
    own_address_ = std::move(own_address);
    return thread_.start("grape-locator", [this] {
        while (closing_.wait(kRoundMs)) {
            static_cast<void>(base::catch_nomem([this] {
                const std::shared_ptr<const View> view = hooks_.view();
                if (!view->peers.contains(view->self)) return base::Status();
                check_named(*view);
                if (!view->reaches_majority(kMetadataGroup)) search(*view);
                return base::Status();
            }));
        }
    });
}

void Locator::stop() {
    closing_.close();
    if (thread_.running()) thread_.join();
}

std::string Locator::address_of(NodeId id, const NodeRecord& node) const {
    const base::MutexLock lock(mutex_);
    const auto found = found_.find(id);
    return found != found_.end() && found->second.first == node.address ? found->second.second
                                                                        : node.address;
}

void Locator::use(NodeId id, const NodeRecord& node, const std::string& address) {
    if (address_of(id, node) == address) return;
    base::log(options_.logger, base::LogLevel::info,
              base::cat("node ", id, " answers at ", address, " instead of ", node.address));
    const base::MutexLock lock(mutex_);
    found_[id] = {node.address, address};
}

// A node cannot check that others reach it, so it records its own address only if it is alone.
void Locator::check_named(const View& view) {
    std::map<NodeId, std::string> named = network_.named_addresses();
    if (view.peers.size() == 1) named[view.self] = own_address_;
    for (const auto& [id, node] : view.catalogue->nodes) {
        const auto found = named.find(id);
        if (found == named.end() || found->second == node.address || !closing_.wait(0)) continue;
        const std::string& address = found->second;
        const bool is_used = address_of(id, node) == address;
        if (!is_used && id != view.self && view.is_alive(id)) continue;
        if (!is_at(node, address) || is_at(node, node.address)) continue;
        use(id, node, address);
        hooks_.record({id, address});
    }
}

void Locator::search(const View& view) {
    const Catalogue& own = *view.catalogue;
    std::set<std::string> addresses(options_.founders.begin(), options_.founders.end());
    if (!options_.join.empty()) addresses.insert(options_.join);
    for (const auto& [id, node] : own.nodes) {
        if (!view.is_alive(id) || !view.is_heard(id)) addresses.insert(address_of(id, node));
    }
    for (const std::string& address : addresses) {
        if (!closing_.wait(0)) return;
        const base::Result<Contact> found = contact(network_, address);
        const auto other = decode_catalogue(found.ok() ? found->identity.catalogue : "");
        if (!other.ok() || other->cluster_id != own.cluster_id) continue;
        const NodeId id = other->node_with_key(found->identity.key);
        if (other->index > own.index && !other->nodes.contains(view.self))
            hooks_.adopt(std::make_shared<const std::string>(found->identity.catalogue));
        const auto known = own.nodes.find(id);
        if (known != own.nodes.end() && !view.is_alive(id) &&
            !is_at(known->second, address_of(id, known->second)))
            use(id, known->second, address);
    }
}

}  // namespace grape::net::cluster::host
