// Journal: logs each change of the cluster once, as this node sees it, and why a node is silent.
// Not thread-safe: belongs to the thread of the node. Another thread looks for the causes.
#pragma once

#include <set>

#include "net/cluster/host/options.h"
#include "net/cluster/link/network.h"

namespace grape::net::cluster::host {

class Journal {
  public:
    // Both must outlive this object.
    Journal(const Options& options, link::Network& network)
        : options_(options), network_(network) {}

    // Warns if the settings of this node contradict its record.
    void check_address(const View& view, const std::string& named) const;
    void note(const View& view);
    // For a replica of this node. Logs when it begins to differ from others.
    void note_data(const View& view, const ReplicaReport& own);
    void note_outdated(const Catalogue& catalogue, ReplicaKey replica) const;
    // Logs each new error of Host::check_not_sought().
    void note_sought(const base::Status& status) {
        if (!std::exchange(is_sought_, !status.ok()) && is_sought_)
            write(base::LogLevel::error, status.message());
    }
    // Must be called before the network stops.
    void close() { asking_.close(); }

  private:
    void write(base::LogLevel level, const auto&... parts) const {
        base::log(options_.logger, level, base::cat(parts...));
    }
    void note_catalogue(const Catalogue& before, const Catalogue& now) const;
    void note_silence(const View& view, NodeId id, const NodeRecord& node);
    void note_own_replicas(const View& view);

    const Options& options_;
    link::Network& network_;
    std::shared_ptr<const Catalogue> catalogue_;
    std::shared_ptr<const Report> report_;  // of this node
    std::set<NodeId> silent_, refused_;
    std::set<GroupId> diverged_, faulty_;
    bool is_sought_ = false;
    base::ThreadPool asking_{{"grape-journal", 1, 1024}};
};

}  // namespace grape::net::cluster::host
