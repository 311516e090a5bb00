#include "net/transport/seats.h"

#include <algorithm>

#include "core/base/check.h"

namespace grape::net::transport {

namespace {

// Evicted connections keep their descriptors until their loops close them. While this many wait
// for that, a loop evicts only its own strangers.
constexpr size_t kEvictedMax = 32;

}  // namespace

Seats::Verdict Seats::enter(uint64_t number, Place place, const std::atomic<bool>& is_idle) {
    const base::MutexLock lock(mutex_);
    Verdict out;
    if (seats_.size() >= limits_.connections_max && strangers_.size() >= limits_.strangers_min) {
        const auto oldest =
            std::ranges::find_if(strangers_, [&](uint64_t each) GRAPE_REQUIRES(mutex_) {
                return evicted_ < kEvictedMax || seats_.at(each).place.loop == place.loop;
            });
        if (oldest == strangers_.end()) return {.has_seat = false};
        out.evicted = evict(*oldest);
    }
    seats_.emplace(number, Seat{place, &is_idle});
    strangers_.insert(number);
    limits_.connections = seats_.size();
    return out;
}

Seats::Verdict Seats::assign(uint64_t number, std::optional<const void*> client) {
    const base::MutexLock lock(mutex_);
    const auto found = seats_.find(number);
    if (found == seats_.end()) return {.has_seat = false};  // evicted
    unlist(number, found->second);
    strangers_.insert(number);
    if (!client) return {};
    Verdict out;
    if (seats_.size() - strangers_.size() >= limits_.connections_max) {
        const auto own = clients_.find(*client);
        const std::optional<uint64_t> other =
            surplus_over(1 + (own == clients_.end() ? 0 : own->second.size()));
        if (!other) return {.has_seat = false};
        out.evicted = evict(*other);
    }
    clients_[*client].insert(number);
    strangers_.erase(number);
    found->second.client = client;
    return out;
}

void Seats::leave(uint64_t number) {
    const base::MutexLock lock(mutex_);
    if (seats_.contains(number)) evict(number);
    GRAPE_DCHECK(evicted_ != 0);
    --evicted_;
}

void Seats::unlist(uint64_t number, Seat& seat) {
    strangers_.erase(number);
    if (!seat.client) return;
    const auto own = clients_.find(*seat.client);
    own->second.erase(number);
    if (own->second.empty()) clients_.erase(own);
    seat.client.reset();
}

Seats::Place Seats::evict(uint64_t number) {
    auto node = seats_.extract(number);
    unlist(number, node.mapped());
    limits_.connections = seats_.size();
    ++evicted_;
    return node.mapped().place;
}

// Without an idle connection, the youngest one loses the least work.
std::optional<uint64_t> Seats::surplus_over(size_t count) const {
    const auto most =
        std::ranges::max_element(clients_, {}, [](const auto& each) { return each.second.size(); });
    if (most == clients_.end() || most->second.size() <= count) return std::nullopt;
    for (const uint64_t number : most->second) {
        if (*seats_.at(number).is_idle) return number;
    }
    return *most->second.rbegin();
}

}  // namespace grape::net::transport
