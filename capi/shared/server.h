// Server: runs the operations of other processes on the database that this process has open. Each
// connection has a thread, so that an operation runs as if a thread of this process had called it.
//
// Invariants: an operation of which all bytes have arrived is either run completely and answered,
// or not run at all. Threads use the database only until stop() returns. Thread-safe, except that
// start() and stop() are called once each, by the thread that opens or closes the database.
#pragma once

#include <list>
#include <optional>
#include <string>

#include "capi/shared/operation.h"
#include "capi/shared/protocol.h"
#include "core/base/mutex.h"
#include "core/base/path.h"
#include "core/base/thread.h"

namespace grape::capi::shared {

class Server {
  public:
    static constexpr size_t kConnectionsMax = 256;

    Server(engine::Database& database, MakeOperation make_operation)
        : database_(database), make_operation_(make_operation) {}
    ~Server() { stop(); }
    Server(const Server&) = delete;
    Server& operator=(const Server&) = delete;

    // Creates the socket in the directory. Returns an error if the file system has no sockets.
    base::Status start(const base::Path& directory);
    // Accepts no more operations. Clients are told that the database is being closed.
    void refuse_clients() GRAPE_EXCLUDES(mutex_);
    // Finishes running operations and ends all connections.
    void stop() GRAPE_EXCLUDES(mutex_);

  private:
    struct Client {
        explicit Client(Socket connected) : socket(std::move(connected)) {}
        Socket socket;
        base::Thread thread;
        bool is_idle = true;     // false while it runs an operation, or if it must end
        bool has_ended = false;  // the thread does not use this object any more
    };

    void accept_clients() GRAPE_EXCLUDES(mutex_);
    // Waits for a client. If the process has no free descriptor, uses the spare one.
    base::Result<Socket> accept_socket();
    // Returns false after stop().
    bool accept_next() GRAPE_EXCLUDES(mutex_);
    // Returns what to answer if the client was not added.
    Answer add_client(Socket& socket) GRAPE_EXCLUDES(mutex_);
    void join_ended_clients() GRAPE_EXCLUDES(mutex_);
    // Ends a connection without an operation, to make room for another. Its client connects again
    // when it needs to. Returns false if there is none.
    bool end_idle_client() GRAPE_REQUIRES(mutex_);
    // Marks the begin or the end of an operation. Returns false if the client must end.
    bool set_idle(Client& client, bool is_idle) GRAPE_EXCLUDES(mutex_);

    // The functions of a client's thread. An error ends the connection.
    void serve(Client& client) GRAPE_EXCLUDES(mutex_);
    base::Status welcome(const Socket& socket) const;
    base::Status serve_next(Client& client) GRAPE_EXCLUDES(mutex_);
    base::Status run(const Socket& socket, Operation& operation, Reader arguments);

    engine::Database& database_;
    const MakeOperation make_operation_;
    base::Path directory_;
    std::optional<Socket> listener_;
    std::optional<Socket> spare_;  // only its descriptor is needed, to answer that there is none
    base::Thread thread_;
    base::Mutex mutex_;
    base::Condition changed_;
    std::list<Client> clients_ GRAPE_GUARDED_BY(mutex_);
    bool closing_ GRAPE_GUARDED_BY(mutex_) = false;
};

}  // namespace grape::capi::shared
