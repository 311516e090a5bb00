// Meter: measures what the machine of a node has left. Not thread-safe, except the
// functions.
#pragma once

#include "core/base/path.h"
#include "net/cluster/messages.h"

namespace grape::net::cluster::host {

// Makes the node count as short of memory for a while. It allocates nothing.
void note_failed_allocation() noexcept;

// Returns how much memory and disk space one write may use on this node.
uint64_t room_bytes_in(const base::Path& directory);

class Meter {
  public:
    // The CPU time is that since the last call.
    Usage measure(const base::Path& directory, uint64_t now_ms);

  private:
    uint64_t last_ms_ = 0, last_cpu_us_ = 0, short_until_ms_ = 0;
};

}  // namespace grape::net::cluster::host
