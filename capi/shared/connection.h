// Connection: a client's connection to the process that has the database open.
// Not thread-safe: one call at a time uses a connection.
#pragma once

#include <string>

#include "capi/shared/operation.h"
#include "capi/shared/protocol.h"
#include "core/base/path.h"

namespace grape::capi::shared {

class Connection {
  public:
    // Returns Code::closed if no process answers in the directory, and Code::cancelled if the
    // process that has the database open is closing it.
    static base::Result<Connection> open(const base::Path& directory);

    // Runs the operation in the other process. Returns Code::closed if that process has ended or is
    // closing the database: the operation may or may not have been run. An error of `stop` ends the
    // operation; a write still waits for its outcome.
    base::Status run(Operation& operation, const request::WriteOptions& options,
                     const Waiting& stop);
    // Whether another operation can be sent: false after a failure of the connection.
    bool usable() const { return state_ == State::idle && stopped_.ok(); }
    // Whether an operation was sent completely and got no reply: the other process may have run it.
    bool is_unanswered() const { return state_ == State::waiting; }

  private:
    enum class State : uint8_t { idle, sending, waiting };

    Connection(Socket socket, base::Path directory)
        : socket_(std::move(socket)), directory_(std::move(directory)) {}
    base::Status pass_on(const Operation& operation, const Waiting& stop);
    base::Status receive_reply(Operation& operation, const Waiting& waiting, const Waiting& stop);
    base::Status receive_result(Operation& operation, const MessageHeader& header,
                                const Waiting& waiting);
    base::Status report_progress(Operation& operation, const MessageHeader& header,
                                 const Waiting& waiting, const Waiting& stop);

    Socket socket_;
    base::Path directory_;
    base::Status stopped_;  // why this side has ended sending
    State state_ = State::idle;
};

}  // namespace grape::capi::shared
