// Shares: the part of the server's limits that each client may use, so that one client cannot stop
// all others. A client is the read-only key, a token with a condition, or all other tokens with the
// same subject and access. Clients with full access are not limited, but take turns like the others
// for connections and threads. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/memory_budget.h"
#include "core/base/mutex.h"
#include "net/server/access/rights.h"
#include "net/server/http/exchange.h"

namespace grape::net::server::call {

struct Share : http::Buffers {
    // These budgets count streams and requests, not bytes.
    base::MemoryBudget streams, feeds, provider_waits;
};

class Shares {
  public:
    // `buffered_bytes_max` is the limit of the whole server.
    explicit Shares(uint64_t buffered_bytes_max) : buffered_bytes_max_(buffered_bytes_max) {}
    // `key` is the key or token that has these rights.
    std::shared_ptr<Share> of(const access::Rights& rights, std::string_view key)
        GRAPE_EXCLUDES(mutex_);

  private:
    const uint64_t buffered_bytes_max_;
    const std::shared_ptr<Share> unlimited_ = std::make_shared<Share>();  // of the API keys
    base::Mutex mutex_;
    std::map<std::string, std::shared_ptr<Share>> by_client_ GRAPE_GUARDED_BY(mutex_);
    size_t clean_at_size_ GRAPE_GUARDED_BY(mutex_) = 0;
};

}  // namespace grape::net::server::call
