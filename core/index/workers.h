// Workers: the threads of one build or batch of searches, which run the items of a loop in
// parallel. The calling thread also works. Any thread may run any item, so a loop body may only
// write data that belongs to its item or its worker. Not thread-safe: only the owner may call
// run().
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/thread.h"

namespace grape::index {

class Workers {
  public:
    // Called as body(item, worker); `worker` is less than count(), and 0 for the owner.
    using Body = std::function<void(size_t item, size_t worker)>;

    // Uses fewer than `count` threads if the system cannot start more.
    explicit Workers(size_t count);
    ~Workers();
    Workers(const Workers&) = delete;
    Workers& operator=(const Workers&) = delete;

    size_t count() const { return threads_.size() + 1; }
    // Runs `body` once for each item. The calling thread checks `stop` every few items. If `stop`
    // returns true, run() returns Code::cancelled, and some items have not run. Returns Code::nomem
    // if a body ran out of memory.
    base::Status run(size_t items, const std::function<bool()>& stop, const Body& body);
    // For a few long items, which threads take one at a time. While the calling thread waits for
    // the others, it calls `look` every few milliseconds.
    base::Status run_long(size_t items, const std::function<void()>& look, const Body& body);

  private:
    void start(size_t items, size_t at_once, const Body& body);
    base::Status outcome() const;
    void serve(size_t worker);
    void take_items(size_t worker, const std::function<bool()>* stop);

    base::Mutex mutex_;
    base::Condition work_, done_;
    uint64_t round_ GRAPE_GUARDED_BY(mutex_) = 0;
    size_t busy_ GRAPE_GUARDED_BY(mutex_) = 0;
    bool closing_ GRAPE_GUARDED_BY(mutex_) = false;
    // The state of the current run(), changed only while the other threads are idle.
    const Body* body_ = nullptr;
    size_t items_ = 0, at_once_ = 1;
    std::atomic<size_t> next_{0};
    std::atomic<bool> stopped_{false}, out_of_memory_{false};
    std::vector<std::unique_ptr<base::Thread>> threads_;
};

}  // namespace grape::index
