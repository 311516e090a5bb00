// Workers: the threads that run requests. Each kind of work has its own, so that writes that wait
// for the disk and streams that wait for their client do not delay reads. Thread-safe.
#pragma once

#include <cstdint>

#include "net/server/call/fair_pool.h"

namespace grape::net::server::call {

class Workers {
  public:
    // A read in a cluster mostly waits for shards, which have their own threads. A transfer is an
    // upload or a download.
    enum class Kind : uint8_t {
        read,
        write,
        cluster_read,
        point_stream,
        search_stream,
        transfer,
        reflection
    };

    // So many reads, and so many writes, can pause for the provider of models.
    static constexpr uint32_t provider_waits_max = 1024;

    // With `reads_max` 0, two reads per core run at the same time.
    explicit Workers(uint32_t reads_max);
    static bool is_stream(Kind kind) { return kind >= Kind::point_stream; }
    FairPool& of(Kind kind) { return pools_[static_cast<size_t>(kind)]; }
    uint32_t reads_max() const { return reads_max_; }
    // Waits for the running work and discards the rest.
    void close();

  private:
    const uint32_t reads_max_;
    FairPool pools_[7];  // by kind
};

}  // namespace grape::net::server::call
