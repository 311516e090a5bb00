// Server: an open database with its listeners and loops. Not thread-safe: one thread at a time
// calls its functions.
#pragma once

#include <memory>
#include <vector>

#include "capi/shared/server.h"
#include "net/server/call/services.h"
#include "net/transport/loop.h"
#include "net/transport/tls.h"

namespace grape::net::server {

class Server {
  public:
    Server(const settings::Settings& settings, const settings::Program& program)
        : services_(settings, program) {}
    ~Server();

    // Opens the database and starts to answer requests.
    base::Status start();
    // Of REST, after start().
    const std::string& url() const { return url_; }
    // Applies new keys and certificates. After an error, nothing has changed.
    base::Status reload(const settings::Settings& settings);
    // Reads the files of the certificates again. After an error, the old ones stay in use.
    base::Status renew_certificates();
    // Finishes the accepted requests, then closes the database.
    base::Status stop();

  private:
    using Listeners = std::vector<std::unique_ptr<transport::Listener>>;

    base::Status open_database();
    base::Status load_certificates(const settings::Settings& settings);
    base::Status start_loops(const Listeners& listeners);
    void announce(const Listeners& listeners);

    call::Services services_;
    std::string url_;
    std::unique_ptr<capi::shared::Server> sharing_;  // runs the calls of local processes
    transport::Tls tls_;
    settings::Settings loaded_;  // by the last successful load_certificates()
    std::unique_ptr<transport::Loop> loop_;
};

}  // namespace grape::net::server
