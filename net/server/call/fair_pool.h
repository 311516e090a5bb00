// FairPool: threads that clients share. One client can use all of them. The next free one goes to
// the client that has the fewest, and clients with equal numbers take turns.
//
// Running work cannot be interrupted. So each limit has a reserve of a further quarter, for clients
// that have less than an equal part of it.
// Thread-safe, except that one thread calls close().
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>

#include "core/base/mutex.h"
#include "core/base/thread_pool.h"

namespace grape::net::server::call {

class FairPool {
  public:
    struct Options {
        std::string name;
        uint32_t running_max = 1;
        uint32_t started_max = 1;  // running or paused
        uint32_t waiting_max = 1;  // not yet started
        bool has_reserve = true;   // of threads
    };

    // While this object exists, the work that has made it keeps its thread, but does not count as
    // running. The destructor waits for the client's next turn.
    class Pause {
      public:
        Pause(FairPool& pool, const void* client) : pool_(pool), client_(client) {
            pool_.pause(client_);
        }
        ~Pause() { pool_.resume(client_); }
        Pause(const Pause&) = delete;
        Pause& operator=(const Pause&) = delete;

      private:
        FairPool& pool_;
        const void* const client_;
    };

    explicit FairPool(Options options);
    ~FairPool() { close(); }

    // Returns Code::busy if too much work is waiting. `client` is only compared, and never gets
    // more than `own_running_max` threads. `work` must not throw.
    base::Status submit(const void* client, const std::function<void()>& work,
                        uint32_t own_running_max = UINT32_MAX) GRAPE_EXCLUDES(mutex_);
    // Waits for the work that has started, and discards the rest.
    void close() GRAPE_EXCLUDES(mutex_);

  private:
    struct Counts {
        uint32_t running = 0, started = 0, waiting = 0;
        uint32_t resuming = 0;  // paused work that wants to run again
    };
    struct Client : Counts {
        std::list<std::function<void()>> queue;
        uint32_t running_max = 0;
        // Paused work takes a number, and runs again when `resumed` has reached it.
        uint64_t resumed = 0;
        uint64_t last_turn = 0;
        bool has_resumed_last = false;
    };
    using Clients = std::map<const void*, Client>;

    bool has_room(const Client& own, uint32_t Counts::*count, uint32_t max) const
        GRAPE_REQUIRES(mutex_);
    bool may_start(const Client& own) const GRAPE_REQUIRES(mutex_);
    void add(Client& own, uint32_t Counts::*count, int change) GRAPE_REQUIRES(mutex_);
    Clients::iterator choose() GRAPE_REQUIRES(mutex_);
    // Runs all work for which there is room. After an error, the work stays in its queue.
    base::Status advance() GRAPE_REQUIRES(mutex_);
    void end(const void* client, bool is_spare) GRAPE_EXCLUDES(mutex_);
    void pause(const void* client) GRAPE_EXCLUDES(mutex_);
    void resume(const void* client) GRAPE_EXCLUDES(mutex_);

    const Options options_;
    base::Mutex mutex_;
    base::Condition resumed_;
    Clients clients_ GRAPE_GUARDED_BY(mutex_);  // that have work
    Counts all_ GRAPE_GUARDED_BY(mutex_);
    uint64_t turns_ GRAPE_GUARDED_BY(mutex_) = 0;
    bool is_closed_ GRAPE_GUARDED_BY(mutex_) = false;
    uint32_t on_threads_ GRAPE_GUARDED_BY(mutex_) = 0;  // started work that is not on a spare one
    // The spare threads get work only while paused work occupies some of the others. So in a busy
    // pool without pauses, the thread that ends a work runs the next one, and wakes no other.
    base::ThreadPool threads_, spare_threads_;
};

}  // namespace grape::net::server::call
