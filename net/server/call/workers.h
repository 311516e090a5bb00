// Workers: the threads that run requests. Each kind of work has its own, so that writes that wait
// for the disk and streams that wait for their client do not delay reads. Thread-safe.
#pragma once

#include <cstdint>
#include <functional>

#include "core/base/thread_pool.h"

namespace grape::net::server::call {

class Workers {
  public:
    // A read in a cluster mostly waits for shards, which have their own threads.
    enum class Kind : uint8_t { read, write, stream, reflection, cluster_read };

    // With `reads_max` 0, two reads per core run at the same time.
    explicit Workers(uint32_t reads_max);
    // Returns Code::busy if too much work is waiting. `work` must not throw.
    base::Status submit(Kind kind, std::function<void()> work);
    uint32_t reads_max() const { return reads_max_; }
    // Waits for the running work and discards the rest.
    void close();

  private:
    const uint32_t reads_max_;
    base::ThreadPool pools_[5];  // by kind
};

}  // namespace grape::net::server::call
