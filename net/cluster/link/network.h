// Network: the connections of a node to all others, encrypted with a key that only the members of
// the cluster have. Messages use two connections to each node, so that large entries do not delay
// votes and heartbeats. Questions, such as those for the files of a shard, use their own.
// Thread-safe, except that one thread calls send() and another start() and stop().
#pragma once

#include <atomic>
#include <set>

#include "core/base/clock.h"
#include "core/base/thread_pool.h"
#include "net/cluster/link/channel.h"
#include "net/transport/loop.h"
#include "net/transport/tls.h"

namespace grape::net::cluster::link {

inline uint64_t monotonic_ms() {
    return base::Clock::system().monotonic_us() / 1000;
}

// A connection on which this node asks questions, one at a time. Not thread-safe.
class Conversation {
  public:
    ~Conversation() { channel_->close(); }
    // Waits for the reply. Returns an error if the connection has closed, or the time is over.
    base::Result<raft::Data> ask(std::string question, uint64_t timeout_ms);

    // Unless this is empty, ask() calls it while it waits, and returns its error. It must not
    // block.
    std::function<base::Status()> check;

  private:
    friend class Network;
    struct Replies;
    explicit Conversation(std::string address);

    const std::string address_;
    const std::shared_ptr<Channel> channel_ = std::make_shared<Channel>();
    const std::shared_ptr<Replies> replies_;
};

class Network {
  public:
    // Answers the questions of one connection, one at a time. It may block.
    using Answerer = std::function<std::string(std::string_view question)>;
    struct Options {
        std::string token, other_token;
        uint16_t port = 0;
        std::function<Answerer(const std::string& address)> make_answerer;
        std::function<void(NodeId from, std::vector<Message> messages)> receive;  // must not block
    };

    explicit Network(Options options) : options_(std::move(options)) {}
    ~Network() { stop(); }
    base::Status start(const std::string& host);
    void stop();
    uint16_t port() const { return port_; }

    // Before this, messages are refused.
    void set_identity(uint64_t cluster_id, NodeId self, std::string address);
    // Returns the address of a member of another cluster that has recently looked for one of its
    // nodes here, or an empty text. That member has the same token.
    std::string recent_seeker() const;
    // Returns the last address that each member has named as its own.
    std::map<NodeId, std::string> named_addresses() const;
    // Returns the members whose last connection was refused, because they run version 0.3 or 0.4.
    std::set<NodeId> refused_nodes() const;
    // The message is lost if the node cannot be reached.
    void send(NodeId to, const std::string& address, Message message);
    // Closes the connections to nodes that are no longer in the catalogue. For the sending thread.
    void forget_removed(const Catalogue& catalogue);
    base::Result<std::unique_ptr<Conversation>> converse(const std::string& address);

  private:
    struct Outlet {
        std::shared_ptr<Channel> channel;
        uint64_t dialled_ms = 0;
        std::string address;
    };
    class Inlet;

    base::Status connect(const std::string& address, std::shared_ptr<Channel> channel,
                         Channel::Receiver receiver);

    const Options options_;
    uint16_t port_ = 0;
    std::atomic<uint64_t> cluster_id_ = 0, self_ = 0;
    std::string address_;  // for the sending thread
    mutable base::Mutex mutex_;
    std::string seeker_ GRAPE_GUARDED_BY(mutex_);
    std::map<NodeId, std::string> named_ GRAPE_GUARDED_BY(mutex_);
    std::set<NodeId> refused_ GRAPE_GUARDED_BY(mutex_);
    std::atomic<uint64_t> sought_ms_ = 0;
    transport::Tls tls_;
    transport::Limits limits_;
    std::unique_ptr<transport::Loop> loop_;
    std::map<std::pair<NodeId, bool>, Outlet> outlets_;  // true: the one for the log
    base::ThreadPool dialling_{{"grape-dial", 64, 1024}};
    base::ThreadPool answering_{{"grape-answer", 16, 256}};
};

}  // namespace grape::net::cluster::link
