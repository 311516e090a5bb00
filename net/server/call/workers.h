// Workers: the threads that run requests. Each kind of work has its own, so that writes that wait
// for the disk and streams that wait for their client do not delay reads. Thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>

#include "core/base/mutex.h"
#include "core/base/thread_pool.h"

namespace grape::net::server::call {

class Workers {
  public:
    // A read in a cluster mostly waits for shards, which have their own threads.
    enum class Kind : uint8_t { read, write, stream, reflection, cluster_read, search_stream };

    // With `reads_max` 0, two reads per core run at the same time.
    explicit Workers(uint32_t reads_max);
    // Returns Code::busy if too much work is waiting. `work` must not throw.
    base::Status submit(Kind kind, std::function<void()> work);
    // Submits a read. One client uses at most three quarters of the threads. Its further reads wait
    // in its own queue, whose length the caller limits. `client` is only compared.
    base::Status submit_read_of(const void* client, std::function<void()> work)
        GRAPE_EXCLUDES(mutex_);
    uint32_t reads_max() const { return reads_max_; }
    // Waits for the running work and discards the rest.
    void close();

  private:
    struct ClientReads {
        uint32_t submitted = 0;  // to the pool
        std::deque<std::function<void()>> waiting;
    };

    base::Status start_read(const void* client, const std::function<void()>& work);
    // Submits the next read of the client. Returns it instead if the pool refuses it.
    std::function<void()> end_read(const void* client) GRAPE_EXCLUDES(mutex_);

    const uint32_t reads_max_;
    base::Mutex mutex_;
    std::map<const void*, ClientReads> clients_ GRAPE_GUARDED_BY(mutex_);  // with submitted reads
    base::ThreadPool pools_[6];                                            // by kind
};

}  // namespace grape::net::server::call
