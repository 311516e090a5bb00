// Janitor: the thread that cleans up after the requests of a node (repair/clean_up.h).
// Thread-safe, except that one thread calls start() and stop().
#pragma once

#include "net/cluster/gateway/context.h"

namespace grape::net::cluster::gateway {

class Janitor {
  public:
    // `host` must outlive this object.
    explicit Janitor(host::Host& host) : host_(host) {}
    ~Janitor() { static_cast<void>(stop()); }

    base::Status start();
    // Ends the idle tasks, and then stops the host.
    base::Status stop();

  private:
    host::Host& host_;
    host::Mailbox<bool> closing_;
    base::Thread thread_;
};

}  // namespace grape::net::cluster::gateway
