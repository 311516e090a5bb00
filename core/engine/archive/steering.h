// How a node of a cluster controls the archive of a replica. Such a database never waits for its
// archive when it opens. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>

namespace grape::engine::archive {

struct Steering {
    static constexpr uint64_t kClosingMs = 2000;

    explicit Steering(bool sends) : may_send(sends) {}

    std::atomic<bool> may_send;
    // The time of the next commit, unless the clock is earlier. 0: that of the one before.
    std::atomic<uint64_t> commit_ms = UINT64_MAX;
    std::atomic<uint64_t> closing_ms = kClosingMs;  // how long closing waits
};

}  // namespace grape::engine::archive
