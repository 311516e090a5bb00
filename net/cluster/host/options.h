// The settings of a node. Not thread-safe: plain values.
#pragma once

#include <functional>

#include "core/base/log.h"
#include "core/base/path.h"
#include "net/cluster/node.h"

namespace grape::net::cluster::host {

struct Options {
    base::Path directory;
    std::string token;  // the secret of the cluster
    std::string key;    // encrypts the directory; the same on all nodes. May be empty
    std::string other_token, other_key;  // are accepted too; may be empty
    std::string host;                    // to listen on; may be empty
    uint16_t port = 0;
    // The addresses of all founders, or that of a member to join. A member uses them only to find
    // nodes that have moved.
    std::vector<std::string> founders;
    std::string join;
    std::string address;                // that this node names as its own; may be empty
    std::set<NodeId> lost_nodes;        // see net/cluster/revival.h
    uint64_t transfer_bytes_per_s = 0;  // that this node fetches at most
    uint64_t memory_bytes_max = 0;      // see memory_shares.h; 0: no limit
    std::string archive;                // its address; may be empty
    bool is_archive_off = false;        // the operator has said so
    NodeOptions node;
    base::Logger logger;
    trace::Exporter* exporter = nullptr;  // may be null
    // Asked while the node waits for others at its first start.
    std::function<bool()> is_stopping;
    // Called if the node cannot go on, for example after a failed write. If it returns, the node
    // does nothing more, as if its process had ended.
    std::function<void(const base::Status&)> fail;

    // Returns `host`, or without one a loopback address if all nodes have one, or else 0.0.0.0.
    std::string listening_host(const Catalogue& catalogue, NodeId self) const;
};

}  // namespace grape::net::cluster::host
