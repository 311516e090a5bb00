// LeaderNotes: tells the archive the last write of each shard that this node leads
// (storage/archive/last_writes.h). One object serves all shards, so an idle cluster costs each node
// one request in a minute. Not thread-safe.
#pragma once

#include "core/engine/archive/address.h"
#include "net/cluster/host/host.h"
#include "storage/archive/last_writes.h"

namespace grape::net::cluster::gateway {

class LeaderNotes {
  public:
    // The arguments must outlive this object.
    LeaderNotes(const host::Host& host, const engine::archive::Address& address)
        : host_(host), address_(address) {}

    // Call it several times a second.
    void observe(const View& view);
    // Returns nothing before it is due.
    std::optional<base::Status> send(NodeId self, const storage::objects::Stop& stop);
    // For a node that stops.
    base::Status send_last(NodeId self, const storage::objects::Stop& stop);

  private:
    // Of a shard that this node led at the last look.
    struct Lead {
        uint64_t term = 0, commit = 0;
        uint64_t marked_index = 0;  // it becomes overdue at the next mark
        std::shared_ptr<const std::atomic<uint64_t>> last_write;
    };

    void observe_shard(const View& view, GroupId group, bool marks);
    void forget_old(const View& view, uint64_t wall_ms);
    base::Status put(NodeId self, uint64_t next_ms, const storage::objects::Stop& stop);

    const host::Host& host_;
    const engine::archive::Address& address_;
    storage::archive::LastWrites notes_;
    std::map<GroupId, Lead> leads_;
    bool has_loaded_ = false;
    // Monotonic. News is sent from `rested_ms_` on.
    uint64_t news_ms_ = 0, rested_ms_ = 0, due_ms_ = 0, marked_ms_ = 0;
};

}  // namespace grape::net::cluster::gateway
