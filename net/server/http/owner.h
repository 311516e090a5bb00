// Owner: the client to which a connection belongs, for transport::Seats. That is the client of its
// latest request with a valid key, until the token is revoked, or the connection has had no such
// request for Site::ownership_us.
// Not thread-safe: belongs to the thread of its loop.
#pragma once

#include <memory>

#include "core/base/clock.h"
#include "net/server/http/exchange.h"
#include "net/transport/protocol.h"

namespace grape::net::server::http {

class Owner {
  public:
    explicit Owner(const Site& site) : site_(site) {}

    // Must be called after the handler has seen the exchange.
    void begin(const Exchange& exchange) {
        if (exchange.share() == nullptr) return;
        share_ = exchange.share();
        ++open_;
    }
    void end(const Exchange& exchange) {
        if (exchange.share() != nullptr && --open_ == 0)
            used_us_ = base::Clock::system().monotonic_us();
    }
    transport::Protocol::State add_to(transport::Protocol::State state) const {
        state.is_idle = open_ == 0;
        state.is_anonymous =
            share_ == nullptr || share_->is_revoked ||
            (state.is_idle && base::Clock::system().monotonic_us() - used_us_ > site_.ownership_us);
        state.client = share_.get();
        return state;
    }

  private:
    const Site& site_;
    std::shared_ptr<const Buffers> share_;
    size_t open_ = 0;  // exchanges that were admitted
    uint64_t used_us_ = 0;
};

}  // namespace grape::net::server::http
