// Leases: which client has begun each transaction through a URL. A transaction is rolled back when
// its client closes its handle, or is silent for too long. Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "core/base/mutex.h"
#include "core/engine/database.h"
#include "net/server/call/feeds.h"

namespace grape::net::server::call {

class Leases {
  public:
    using Run = std::function<base::Result<reply::Reply>()>;
    struct Caller {
        uint64_t client, call;  // as in capi/remote/protocol.h
    };

    // The thread of `feeds` does the rollbacks. It must be closed before this object is destroyed.
    Leases(Feeds& feeds, uint64_t lease_ms) : feeds_(feeds), lease_us_(lease_ms * 1000) {}

    // Calls `run` for a request that begins a transaction of this database, or belongs to one.
    base::Result<reply::Reply> run(engine::Database& database, Caller caller,
                                   const request::Request& request, const Run& run)
        GRAPE_EXCLUDES(mutex_);
    // Returns whether the client has transactions.
    bool renew(uint64_t client) GRAPE_EXCLUDES(mutex_);
    void end(uint64_t client) GRAPE_EXCLUDES(mutex_);

  private:
    struct Lease {
        uint64_t client = 0;
        uint64_t until_us = 0;
        uint64_t timeout_us = 0;         // when the database has ended the transaction anyway
        std::set<uint64_t> calls = {};   // that have changed it
        const char* why_lost = nullptr;  // null: the client may go on
        bool is_rolled_back = false;
    };

    base::Status add(engine::Database& database, uint64_t client, uint64_t transaction,
                     uint64_t timeout_ms) GRAPE_EXCLUDES(mutex_);
    base::Status admit(Caller caller, const request::Request& request) GRAPE_EXCLUDES(mutex_);
    // Returns false when no lease is left.
    bool expire(engine::Database& database) GRAPE_EXCLUDES(mutex_);

    Feeds& feeds_;
    const uint64_t lease_us_;
    base::Mutex mutex_;
    std::map<uint64_t, Lease> by_transaction_ GRAPE_GUARDED_BY(mutex_);
    bool is_watched_ GRAPE_GUARDED_BY(mutex_) = false;  // `feeds_` has a step that calls expire()
};

}  // namespace grape::net::server::call
