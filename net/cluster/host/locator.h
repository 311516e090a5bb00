// Locator: finds the members that have changed their address, and notices that this node was
// removed while it was away.
//
// A member names its address in each connection. Others use a new one when the member answers there
// and no longer at the old one, so a second process with a copy of its directory changes nothing.
// A node without a majority also looks for members at the addresses in its settings.
// Thread-safe, except that one thread calls start() and stop().
#pragma once

#include "core/base/thread.h"
#include "net/cluster/commands.h"
#include "net/cluster/host/mailbox.h"
#include "net/cluster/host/options.h"
#include "net/cluster/link/network.h"

namespace grape::net::cluster::host {

class Locator {
  public:
    struct Hooks {
        std::function<std::shared_ptr<const View>()> view;
        std::function<void(const MoveNode&)> record;  // tries to change the catalogue
        std::function<void(raft::Data catalogue)> adopt;
    };

    // `options` and `network` must outlive this object.
    Locator(const Options& options, link::Network& network, Hooks hooks)
        : options_(options), network_(network), hooks_(std::move(hooks)) {}

    // Returns the address that this node should name. The network must be listening.
    std::string own_address(const NodeRecord& own) const;
    base::Status start(std::string own_address);
    void stop();
    // Returns where to send the messages for a member.
    std::string address_of(NodeId id, const NodeRecord& node) const;

  private:
    void check_named(const View& view);
    void search(const View& view);
    bool is_at(const NodeRecord& node, const std::string& address) const;
    void use(NodeId id, const NodeRecord& node, const std::string& address);

    const Options& options_;
    link::Network& network_;
    const Hooks hooks_;
    std::string own_address_;
    Mailbox<bool> closing_;
    base::Thread thread_;
    mutable base::Mutex mutex_;
    // Maps each node that has moved to its address in the catalogue and its new address.
    std::map<NodeId, std::pair<std::string, std::string>> found_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::net::cluster::host
