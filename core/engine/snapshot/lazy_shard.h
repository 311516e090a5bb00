// LazyShard: a shard in a snapshot, loaded at its first use. Snapshots with the same state of the
// shard share one LazyShard, so the shard is loaded only once. If it turns out to be corrupt, every
// later get() fails with the same error, unless its files can be in an archive.
// Thread-safe.
#pragma once

#include <functional>
#include <memory>

#include "core/base/mutex.h"
#include "core/engine/snapshot/shard_state.h"

namespace grape::engine::snapshot {

// Returns the first commit whose record is needed to recover the shard, or UINT64_MAX if none is.
uint64_t recovery_floor(const ShardState& state);

class LazyShard {
  public:
    explicit LazyShard(std::shared_ptr<const ShardState> loaded) : loaded_(std::move(loaded)) {}
    using Loader = std::function<base::Result<std::shared_ptr<const ShardState>>()>;
    using OnLoad = std::function<void(const ShardState&)>;
    // `on_load` is called once, on the thread that loaded the shard. With `is_far`, a missing
    // object may still arrive.
    LazyShard(Loader loader, uint64_t floor, OnLoad on_load, bool is_far = false)
        : loader_(std::move(loader)),
          on_load_(std::move(on_load)),
          floor_(floor),
          is_far_(is_far) {}

    base::Result<std::shared_ptr<const ShardState>> get() const;
    // Returns null if the shard is not loaded yet.
    std::shared_ptr<const ShardState> loaded() const;
    // Returns the error of get() if loading has found damage. Does not wait for a running load.
    base::Status known_damage() const GRAPE_THREAD_ATTRIBUTE(no_thread_safety_analysis);
    // Returns recovery_floor() of the shard without loading it.
    uint64_t floor() const;

  private:
    mutable base::Mutex load_mutex_;  // held during loading; locked before mutex_
    mutable Loader loader_ GRAPE_GUARDED_BY(load_mutex_);
    const OnLoad on_load_;
    mutable base::Status damage_ GRAPE_GUARDED_BY(load_mutex_);
    mutable base::Mutex mutex_;
    mutable std::shared_ptr<const ShardState> loaded_ GRAPE_GUARDED_BY(mutex_);
    const uint64_t floor_ = UINT64_MAX;  // used until the shard is loaded
    const bool is_far_ = false;
};

}  // namespace grape::engine::snapshot
