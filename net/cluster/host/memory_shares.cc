#include "net/cluster/host/memory_shares.h"

#include <bit>

#include "core/base/limits.h"

namespace grape::net::cluster::host {

MemoryShares::MemoryShares(uint64_t bytes_max)
    : bytes_max_(bytes_max),
      replies_(bytes_max == 0 ? base::MemoryBudget::kUnlimited : bytes_max / 8) {}

void MemoryShares::limit_logs(LogLimits& limits) const {
    if (bytes_max_ == 0) return;
    limits.total_bytes = std::min(limits.total_bytes, bytes_max_ / 16);
    limits.unapplied_bytes = std::min(limits.unapplied_bytes, bytes_max_ / 32);
    limits.kept_bytes = std::min(limits.kept_bytes, bytes_max_ / 1024);
}

// The store of the logs has two such buffers. If they are large, most entries are deleted before
// they reach a table.
uint64_t MemoryShares::log_buffer_bytes() const {
    constexpr uint64_t kBytesMax = 64u << 20;
    return bytes_max_ == 0 ? kBytesMax : std::min(kBytesMax, bytes_max_ / 32);
}

bool MemoryShares::divide(uint64_t replicas) {
    const uint64_t parts = std::bit_ceil(replicas);
    if (bytes_max_ == 0 || (parts <= parts_ && 4 * parts > parts_)) return false;
    parts_ = parts;
    const uint64_t bytes =
        std::max<uint64_t>(bytes_max_ / 2 / parts, base::limits::memory_bytes_min);
    return replica_bytes_.exchange(bytes) != bytes;
}

}  // namespace grape::net::cluster::host
