// Channel: one connection between two nodes, as other threads see it. They queue messages, and the
// thread of the loop packs all that are waiting into frames. Thread-safe.
#pragma once

#include <deque>
#include <functional>

#include "core/base/mutex.h"
#include "net/cluster/link/frames.h"
#include "net/transport/protocol.h"

namespace grape::net::cluster::link {

class Channel : public std::enable_shared_from_this<Channel> {
  public:
    // Gets each frame, on the thread of the loop. Returns false to close the connection.
    using Receiver = std::function<bool(Frame frame)>;

    // Drops the message if the channel is closed, or too much is waiting.
    void send(Message message);
    void send(Frame frame);
    // What is waiting is dropped.
    void close();
    bool is_closed() const;

    // Returns the protocol for the connection; the channel closes when it is destroyed. If
    // `expects_frame`, the connection has a time limit until the first frame has arrived.
    std::unique_ptr<transport::Protocol> attach(transport::Peer peer, Receiver receiver,
                                                bool expects_frame);

  private:
    class Speaker;
    struct Waiting {
        Frame frame;
        size_t bytes = 0;
    };

    // Returns nothing if no frame is waiting.
    std::optional<Frame> take();
    void wake() GRAPE_REQUIRES(mutex_);

    mutable base::Mutex mutex_;
    std::deque<Waiting> waiting_ GRAPE_GUARDED_BY(mutex_);
    size_t waiting_bytes_ GRAPE_GUARDED_BY(mutex_) = 0;
    std::function<void()> wake_ GRAPE_GUARDED_BY(mutex_);
    bool is_closed_ GRAPE_GUARDED_BY(mutex_) = false;
};

}  // namespace grape::net::cluster::link
