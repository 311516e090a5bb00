#include "net/cluster/link/network.h"

#include <charconv>
#include <utility>

#include "net/transport/dial.h"
#include "net/transport/run_on.h"

namespace grape::net::cluster::link {

using base::Result;
using base::Status;
using transport::run_on;

namespace {

constexpr uint64_t kRedialMs = 100;
constexpr size_t kSmallMessageBytes = 64u << 10;

// Returns the first frame of a connection for messages. Its message has no effect, but versions 0.3
// and 0.4 do not know the level. So they close the connection before they get entries that they
// would misread.
Frame first_frame(Hello hello) {
    const Attempt nothing = {.group = kMetadataGroup, .call = 1, .level = Level::cancelled};
    return {.hello = std::move(hello), .messages = {nothing}};
}

}  // namespace

struct Conversation::Replies {
    base::Mutex mutex;
    base::Condition arrived;
    raft::Data reply GRAPE_GUARDED_BY(mutex);
};

Conversation::Conversation(std::string address)
    : address_(std::move(address)), replies_(std::make_shared<Replies>()) {}

Result<raft::Data> Conversation::ask(std::string question, uint64_t timeout_ms) {
    channel_->send(Frame{.question = std::make_shared<const std::string>(std::move(question))});
    const uint64_t end_ms = monotonic_ms() + timeout_ms;
    const base::MutexLock lock(replies_->mutex);
    while (replies_->reply == nullptr) {
        if (channel_->is_closed()) {
            return Status::make_io(address_,
                                   ": the connection was closed; is cluster.token the same there?");
        }
        if (monotonic_ms() >= end_ms) return Status::make_io(address_, ": no answer");
        if (check) GRAPE_TRY(check());
        replies_->arrived.wait_for(replies_->mutex, std::chrono::milliseconds(50));
    }
    return std::exchange(replies_->reply, nullptr);
}

// Receives the frames of a connection that another node has opened.
class Network::Inlet : public std::enable_shared_from_this<Inlet> {
  public:
    Inlet(Network& network, std::shared_ptr<Channel> channel, std::string address)
        : network_(network), channel_(std::move(channel)), address_(std::move(address)) {}
    // The answerer may own a backup. Deleting that here would delay the heartbeats of all groups.
    ~Inlet() {
        if (answerer_)
            static_cast<void>(run_on(network_.answering_, [last = std::move(answerer_)] {}));
    }

    bool receive(Frame frame) {
        if (frame.question != nullptr) return answer(std::move(frame.question));
        if (const std::optional<Hello>& hello = frame.hello) {
            const NodeId self = network_.self_;
            const std::string address = hello->address.value_or("");
            if (hello->cluster_id != network_.cluster_id_ && !address.empty()) {
                const base::MutexLock lock(network_.mutex_);
                network_.seeker_ = address;
                network_.sought_ms_ = monotonic_ms();
            }
            // A node with a new directory may have the address of an old one.
            if (self == 0 || hello->to != self || hello->from == self ||
                hello->cluster_id != network_.cluster_id_) {
                return false;
            }
            const base::MutexLock lock(network_.mutex_);
            if (!hello->address) {
                network_.refused_.insert(hello->from);
                return false;
            }
            from_ = hello->from;
            network_.refused_.erase(from_);
            if (!address.empty()) network_.named_[from_] = address;
        }
        if (from_ != 0) network_.options_.receive(from_, std::move(frame.messages));
        return from_ != 0;
    }

  private:
    bool answer(raft::Data question) {
        if (is_answering_.exchange(true)) return false;
        if (!answerer_) answerer_ = network_.options_.make_answerer(address_);
        const Status queued = run_on(network_.answering_, [self = shared_from_this(), question] {
            auto reply = std::make_shared<const std::string>(self->answerer_(*question));
            self->is_answering_ = false;
            self->channel_->send(Frame{.question = std::move(reply)});
        });
        return queued.ok();
    }

    Network& network_;
    const std::shared_ptr<Channel> channel_;
    const std::string address_;
    NodeId from_ = 0;
    Answerer answerer_;
    std::atomic<bool> is_answering_ = false;
};

Status Network::start(const std::string& host) {
    GRAPE_TRY(tls_.share_secret(options_.token, options_.other_token));
    GRAPE_ASSIGN(const std::unique_ptr<transport::Listener> listener,
                 transport::Listener::open(host, options_.port));
    transport::detect_dead_peer(listener->descriptor());
    const std::string address = listener->address();
    std::from_chars(address.data() + address.rfind(':') + 1, address.data() + address.size(),
                    port_);
    limits_.connections_max = 8192;
    limits_.client_timeout_ms = 5000;
    const auto make_protocol = [this](transport::Peer peer) {
        const auto channel = std::make_shared<Channel>();
        const auto inlet = std::make_shared<Inlet>(*this, channel, peer.address);
        return tls_.wrap(channel->attach(
            std::move(peer), [inlet](Frame frame) { return inlet->receive(std::move(frame)); },
            true));
    };
    GRAPE_ASSIGN(loop_, transport::Loop::start({&listener, 1}, make_protocol, limits_));
    return {};
}

void Network::stop() {
    if (loop_ == nullptr) return;
    loop_->shut_down(0);
    loop_->join();
    dialling_.close();
    answering_.close();
}

void Network::set_identity(uint64_t cluster_id, NodeId self, std::string address) {
    address_ = std::move(address);
    cluster_id_ = cluster_id;
    self_ = self;
    sought_ms_ = 0;
}

std::string Network::recent_seeker() const {
    constexpr uint64_t kRecentMs = 10'000;
    if (sought_ms_ == 0 || monotonic_ms() > sought_ms_ + kRecentMs) return "";
    const base::MutexLock lock(mutex_);
    return seeker_;
}

std::map<NodeId, std::string> Network::named_addresses() const {
    const base::MutexLock lock(mutex_);
    return named_;
}

std::set<NodeId> Network::refused_nodes() const {
    const base::MutexLock lock(mutex_);
    return refused_;
}

Status Network::connect(const std::string& address, std::shared_ptr<Channel> channel,
                        Channel::Receiver receiver) {
    GRAPE_ASSIGN(const int socket, transport::dial(address));
    // The loop does not call the function if it has too many connections, or is ending.
    const std::shared_ptr<void> closer(nullptr, [channel](void*) { channel->close(); });
    const auto keeper = [closer, receiver](Frame frame) { return receiver(std::move(frame)); };
    loop_->adopt(socket, [this, channel, keeper](transport::Peer peer) {
        return tls_.wrap(channel->attach(std::move(peer), keeper, false),
                         transport::Tls::End::client);
    });
    return {};
}

void Network::send(NodeId to, const std::string& address, Message message) {
    const auto* group = std::get_if<GroupMessage>(&message);
    const bool is_for_log = (group != nullptr && group->message.is_in_log_order) ||
                            size_of(message) > kSmallMessageBytes;
    Outlet& outlet = outlets_[{to, is_for_log}];
    if (outlet.channel != nullptr && outlet.address != address) outlet.channel->close();
    if (outlet.channel == nullptr ||
        (outlet.channel->is_closed() && monotonic_ms() >= outlet.dialled_ms + kRedialMs)) {
        const auto channel = std::make_shared<Channel>();
        outlet = {channel, monotonic_ms(), address};
        channel->send(first_frame({cluster_id_, self_, to, address_}));
        const Status dials = run_on(dialling_, [this, address, channel] {
            if (!connect(address, channel, [](Frame) { return false; }).ok()) channel->close();
        });
        if (!dials.ok()) channel->close();
    }
    outlet.channel->send(std::move(message));
}

void Network::forget_removed(const Catalogue& catalogue) {
    std::erase_if(outlets_, [&catalogue](const auto& each) {
        if (catalogue.nodes.contains(each.first.first)) return false;
        each.second.channel->close();
        return true;
    });
}

Result<std::unique_ptr<Conversation>> Network::converse(const std::string& address) {
    std::unique_ptr<Conversation> conversation(new Conversation(address));
    GRAPE_TRY(
        connect(address, conversation->channel_, [replies = conversation->replies_](Frame frame) {
            const base::MutexLock lock(replies->mutex);
            replies->reply = std::move(frame.question);
            replies->arrived.notify_one();
            return true;
        }));
    return conversation;
}

}  // namespace grape::net::cluster::link
