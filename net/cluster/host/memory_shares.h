// MemoryShares: divides the memory limit of a node. Half of it is for the databases of its
// replicas, an eighth for their logs, and an eighth for replies and for merging them. The server
// uses the remaining quarter for the requests of clients.
// Thread-safe, except that one thread calls divide().
#pragma once

#include "core/base/memory_budget.h"
#include "net/cluster/replica.h"

namespace grape::net::cluster::host {

class MemoryShares {
  public:
    // With 0, nothing is limited.
    explicit MemoryShares(uint64_t bytes_max);

    void limit_logs(LogLimits& limits) const;
    uint64_t log_buffer_bytes() const;
    // Returns whether replica_bytes() has changed. The databases must then be opened again, so it
    // changes only by factors of two, and rises only when it can be four times as large.
    bool divide(uint64_t replicas);
    // Returns the limit of each database; 0: none.
    uint64_t replica_bytes() const { return replica_bytes_; }
    base::MemoryBudget& replies() { return replies_; }

  private:
    const uint64_t bytes_max_;
    uint64_t parts_ = 0;
    std::atomic<uint64_t> replica_bytes_ = 0;
    base::MemoryBudget replies_;
};

}  // namespace grape::net::cluster::host
