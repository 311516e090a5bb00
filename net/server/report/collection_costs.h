// CollectionCosts: what the requests for points have used, for Qdrant's metrics
// `collection_hardware_metric_*`. Thread-safe.
#pragma once

#include <array>
#include <map>
#include <string>

#include "core/base/mutex.h"
#include "core/reply/reply.h"

namespace grape::net::server::report {

// Returns the processor time of the calling thread.
uint64_t thread_cpu_us();

class CollectionCosts {
  public:
    // Counts a request that has succeeded.
    void add(const std::string& collection, const request::RequestBody& request,
             const reply::ReplyBody& reply, uint64_t cpu_us);
    std::string metrics() const;

  private:
    enum Cost : uint8_t { cpu, payload_read, payload_write, vector_read, vector_write, count };
    using Costs = std::array<uint64_t, count>;

    template <typename Part>
    static void add_sizes(const Part& part, Costs& costs);

    mutable base::Mutex mutex_;
    std::map<std::string, Costs> collections_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::net::server::report
