// Keys: the secrets of a server, which authenticate requests. Thread-safe.
#pragma once

#include <memory>

#include "core/base/mutex.h"
#include "core/base/result.h"
#include "net/server/access/rights.h"
#include "net/server/http/message.h"
#include "net/server/settings/settings.h"

namespace grape::net::server::access {

// Returns the key or token of a request, or "".
std::string_view given_key(const http::Head& head);

class Keys {
  public:
    explicit Keys(const settings::Settings& settings) { replace(settings); }
    // Applies to all later calls of authenticate().
    void replace(const settings::Settings& settings);
    // Returns Code::invalid for a missing or unknown key, and Code::readonly for a token that is
    // not accepted. If the server has no key, every client has all rights.
    base::Result<Rights> authenticate(std::string_view given) const;

  private:
    mutable base::Mutex mutex_;
    std::shared_ptr<const settings::Settings> settings_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::net::server::access
