#include "net/cluster/host/write_gate.h"

#include <algorithm>
#include <optional>

#include "net/cluster/link/network.h"

namespace grape::net::cluster::host {

struct WriteGate::Entry {
    explicit Entry(WriteGate& owner) : gate(owner) {}
    ~Entry() {
        if (!place) return;
        const base::MutexLock lock(gate.mutex_);
        gate.uses_.erase(*place);
        gate.changed_.notify_all();
    }
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

    WriteGate& gate;
    std::optional<std::list<Use>::iterator> place;
};

WriteGate::Ticket WriteGate::add(Use use) {
    auto added = std::make_shared<Entry>(*this);
    added->place = uses_.insert(uses_.end(), std::move(use));
    return added;
}

WriteGate::Ticket WriteGate::enter(const std::string& collection) {
    const base::MutexLock lock(mutex_);
    for (;;) {
        uint64_t until_ms = 0;
        for (const Use& each : uses_) {
            if (each.collection.empty() || each.collection == collection)
                until_ms = std::max(until_ms, each.held_until_ms);
        }
        const uint64_t now_ms = link::monotonic_ms();
        if (until_ms <= now_ms) return add({collection});
        changed_.wait_for(mutex_, std::chrono::milliseconds(until_ms - now_ms));
    }
}

WriteGate::Ticket WriteGate::hold(const std::string& collection, uint64_t duration_ms) {
    const base::MutexLock lock(mutex_);
    return add({collection, link::monotonic_ms() + duration_ms});
}

uint64_t WriteGate::wait_for_writes(const std::string& collection, uint64_t timeout_ms) {
    const auto is_write = [&collection](const Use& each) {
        return each.held_until_ms == 0 && (collection.empty() || each.collection == collection);
    };
    const uint64_t end_ms = link::monotonic_ms() + timeout_ms;
    const base::MutexLock lock(mutex_);
    for (;;) {
        const auto writes = static_cast<uint64_t>(std::ranges::count_if(uses_, is_write));
        const uint64_t now_ms = link::monotonic_ms();
        if (writes == 0 || now_ms >= end_ms) return writes;
        changed_.wait_for(mutex_, std::chrono::milliseconds(end_ms - now_ms));
    }
}

}  // namespace grape::net::cluster::host
