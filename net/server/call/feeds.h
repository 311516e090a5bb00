// Feeds: one thread that serves all streams of changes in turn, so that they need no workers. It
// starts with the first stream, and sleeps while there is none. Thread-safe, except that only one
// thread may call close().
#pragma once

#include <functional>
#include <list>

#include "core/base/mutex.h"
#include "core/base/thread.h"

namespace grape::net::server::call {

class Feeds {
  public:
    // Sends the next changes of a stream, or ends it if `is_closing`. Returns false when the stream
    // has ended. It must neither wait for its client nor throw.
    using Step = std::function<bool(bool is_closing)>;

    ~Feeds() { close(); }
    // Returns Code::busy if there are too many streams, and Code::closed after close().
    base::Status add(Step step) GRAPE_EXCLUDES(mutex_);
    // Ends all streams.
    void close() GRAPE_EXCLUDES(mutex_);

  private:
    void work() GRAPE_EXCLUDES(mutex_);

    base::Mutex mutex_;
    base::Condition changed_;
    std::list<Step> added_ GRAPE_GUARDED_BY(mutex_);  // not taken by the thread yet
    size_t taken_ GRAPE_GUARDED_BY(mutex_) = 0;
    bool is_closed_ GRAPE_GUARDED_BY(mutex_) = false;
    base::Thread thread_;
};

}  // namespace grape::net::server::call
