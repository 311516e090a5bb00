// Chooses the version of HTTP by the first bytes of a connection.
#include <utility>

#include "net/server/http/protocols.h"

namespace grape::net::server::http {

namespace {

// The preface of HTTP/2 starts with a method that HTTP/1.1 does not have.
constexpr std::string_view kPrefaceStart = "PRI ";

class AnyVersion final : public transport::Protocol {
  public:
    AnyVersion(Site& site, transport::Peer peer) : site_(site), peer_(std::move(peer)) {}

    void receive(std::string_view bytes) override {
        if (chosen_ != nullptr) return chosen_->receive(bytes);
        first_bytes_ += bytes;
        if (kPrefaceStart.starts_with(first_bytes_)) return;
        const auto make = first_bytes_.starts_with(kPrefaceStart) ? make_http2 : make_http1;
        chosen_ = make(site_, std::move(peer_));
        chosen_->receive(std::exchange(first_bytes_, {}));
        if (is_shut_down_) chosen_->shut_down();
    }
    void produce(std::string& out) override {
        if (chosen_ != nullptr) chosen_->produce(out);
    }
    void shut_down() override {
        is_shut_down_ = true;
        if (chosen_ != nullptr) chosen_->shut_down();
    }
    State state() const override {
        return chosen_ != nullptr ? chosen_->state()
                                  : State{.is_finished = is_shut_down_, .is_anonymous = true};
    }

  private:
    Site& site_;
    transport::Peer peer_;
    std::string first_bytes_;
    std::unique_ptr<Protocol> chosen_;
    bool is_shut_down_ = false;
};

}  // namespace

std::unique_ptr<transport::Protocol> make_http(Site& site, transport::Peer peer) {
    return std::make_unique<AnyVersion>(site, std::move(peer));
}

}  // namespace grape::net::server::http
