#include "net/cluster/link/channel.h"

#include <utility>

namespace grape::net::cluster::link {

namespace {

constexpr size_t kWaitingBytesMax = 64u << 20;
constexpr size_t kPackedBytesMax = 256u << 10;  // a frame of this size gets no further messages

}  // namespace

class Channel::Speaker final : public transport::Protocol {
  public:
    Speaker(std::shared_ptr<Channel> channel, Receiver receiver, bool expects_frame)
        : channel_(std::move(channel)),
          receiver_(std::move(receiver)),
          expects_frame_(expects_frame) {}
    ~Speaker() override { channel_->close(); }

    void receive(std::string_view bytes) override {
        reader_.add(bytes);
        while (!channel_->is_closed()) {
            base::Result<std::optional<Frame>> frame = reader_.next();
            if (frame.ok() && !*frame) return;
            expects_frame_ = false;
            if (!frame.ok() || !receiver_(*std::move(frame).value())) channel_->close();
        }
    }

    void produce(std::string& out) override {
        if (sent_ == output_.size()) {
            const std::optional<Frame> frame = channel_->take();
            (frame ? writer_.write(*frame) : std::string()).swap(output_);
            sent_ = 0;
        }
        const size_t size = std::min(output_.size() - sent_, kOutputBytes);
        out.append(output_, std::exchange(sent_, sent_ + size), size);
    }

    void shut_down() override { channel_->close(); }

    State state() const override {
        return {expects_frame_ ? transport::Wait::client : transport::Wait::server, true,
                channel_->is_closed()};
    }

  private:
    const std::shared_ptr<Channel> channel_;
    const Receiver receiver_;
    bool expects_frame_;
    FrameReader reader_;
    FrameWriter writer_;
    std::string output_;
    size_t sent_ = 0;
};

void Channel::send(Message message) {
    const size_t bytes = size_of(message);
    const base::MutexLock lock(mutex_);
    if (is_closed_ || waiting_bytes_ > kWaitingBytesMax) return;
    if (waiting_.empty()) wake();
    if (waiting_.empty() || waiting_.back().bytes > kPackedBytesMax) waiting_.emplace_back();
    waiting_.back().frame.messages.push_back(std::move(message));
    waiting_.back().bytes += bytes;
    waiting_bytes_ += bytes;
}

void Channel::send(Frame frame) {
    const base::MutexLock lock(mutex_);
    if (is_closed_) return;
    waiting_.push_back({std::move(frame)});
    wake();
}

void Channel::close() {
    const base::MutexLock lock(mutex_);
    is_closed_ = true;
    waiting_.clear();
    wake();
    wake_ = nullptr;
}

bool Channel::is_closed() const {
    const base::MutexLock lock(mutex_);
    return is_closed_;
}

std::unique_ptr<transport::Protocol> Channel::attach(transport::Peer peer, Receiver receiver,
                                                     bool expects_frame) {
    const base::MutexLock lock(mutex_);
    wake_ = std::move(peer.wake);
    return std::make_unique<Speaker>(shared_from_this(), std::move(receiver), expects_frame);
}

std::optional<Frame> Channel::take() {
    const base::MutexLock lock(mutex_);
    if (waiting_.empty()) return std::nullopt;
    Waiting first = std::move(waiting_.front());
    waiting_.pop_front();
    waiting_bytes_ -= first.bytes;
    return std::move(first.frame);
}

void Channel::wake() {
    if (wake_) wake_();
}

}  // namespace grape::net::cluster::link
