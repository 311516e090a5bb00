// Socket: one end of a Unix socket, and the functions that create one in a database directory.
//
// The functions return Code::closed if no process answers at the other end any more, and never
// raise SIGPIPE. Thread-safe, but only one thread at a time should send, and one receive.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "core/base/path.h"
#include "core/base/result.h"

namespace grape::base::system::sockets {

// Called when nothing could be sent or received within the timeout. Returns an error to give up.
using Waiting = std::function<Status()>;

class Socket {
  public:
    // Forked children do not inherit the socket.
    explicit Socket(int descriptor);
    ~Socket();
    Socket(Socket&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}
    Socket& operator=(Socket&& other) noexcept {
        std::swap(descriptor_, other.descriptor_);
        return *this;
    }

    int descriptor() const { return descriptor_; }
    // Timeouts after which Waiting is called; 0: never.
    void set_timeouts(uint32_t receive_ms, uint32_t send_ms) const;
    Status send(const void* data, size_t size, const Waiting& waiting) const;
    Status receive(void* data, size_t size, const Waiting& waiting) const;
    // Ends the connection and wakes threads that wait for it.
    void shut_down() const;
    // Ends only this direction, which has_ended_sending() tells the other process.
    void end_sending() const;
    bool has_ended_sending() const;
    // The id of the process at the other end.
    int process() const;
    // Returns an error unless the other process belongs to the same user, to the owner of the
    // directory, or to root.
    Status check_user(const Path& directory) const;

  private:
    int descriptor_;
};

// False in a build without sharing. Then the other functions return Code::unsupported.
bool has_sockets();
// Creates a socket without an address.
Result<Socket> make_socket();
// Creates the socket of the directory, replacing that of a process that has ended. The caller must
// hold the lock on the directory. Only the user of this process, and root, can connect. Returns
// Code::unsupported if the file system has no sockets.
Result<Socket> listen_in(const Path& directory);
// Unlike accept_from(), this occupies no descriptor while it waits.
void wait_for_client(const Socket& listener);
Result<Socket> accept_from(const Socket& listener);
Result<Socket> connect_in(const Path& directory);
void remove_socket(const Path& directory);

}  // namespace grape::base::system::sockets
