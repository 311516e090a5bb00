// Revocations: checks the claim `value_exists` of tokens that have open requests, on a thread of
// its own. A call checks it only when its body is complete, so a revoked token could otherwise keep
// bodies and responses in memory for any time.
// Thread-safe, except that one thread calls close().
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/result.h"
#include "core/base/thread.h"
#include "core/engine/database.h"
#include "net/server/http/exchange.h"

namespace grape::net::server::call {

// Takes the reply to the condition of a token, and notes the result in its `share`. Returns
// Code::invalid if the token is revoked, and Code::busy if that is not known.
base::Status judge_condition(const base::Result<reply::Reply>& count, http::Buffers& share);

class Revocations {
  public:
    using Execute = std::function<base::Result<reply::Reply>(const request::Request&)>;

    explicit Revocations(Execute execute) : execute_(std::move(execute)) {}
    ~Revocations() { close(); }

    // `exchange` was admitted with the share of a token that has this `condition`.
    base::Status watch(const std::shared_ptr<http::Exchange>& exchange,
                       const request::Request& condition) GRAPE_EXCLUDES(mutex_);
    void close() GRAPE_EXCLUDES(mutex_);

  private:
    struct Token {
        request::Request condition;
        uint64_t due_us = 0;
        bool is_urgent = false;  // it was revoked, and has a new request
        std::vector<std::weak_ptr<http::Exchange>> exchanges = {};
    };
    using Tokens = std::map<std::shared_ptr<http::Buffers>, Token>;

    // Returns copies of the tokens that must be checked now.
    Tokens take_due() GRAPE_EXCLUDES(mutex_);
    void check(http::Buffers& share, Token& token) const;
    // Returns false after close().
    bool wait() GRAPE_EXCLUDES(mutex_);

    const Execute execute_;
    base::Mutex mutex_;
    base::Condition changed_;
    Tokens tokens_ GRAPE_GUARDED_BY(mutex_);
    bool has_urgent_ GRAPE_GUARDED_BY(mutex_) = false;
    bool is_closed_ GRAPE_GUARDED_BY(mutex_) = false;
    base::Thread thread_;
};

}  // namespace grape::net::server::call
