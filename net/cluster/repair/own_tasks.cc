#include "net/cluster/repair/own_tasks.h"

#include "core/base/check.h"

namespace grape::net::cluster::repair {

namespace {

constexpr size_t kFailedIdsMax = 100'000;

// What a ticket owns. A deleter would run under the mutex if the allocation of the ticket failed.
struct Use {
    uint64_t key = 0;
    std::function<void()> end;

    Use() = default;
    Use(const Use&) = delete;
    Use& operator=(const Use&) = delete;
    ~Use() {
        if (end) end();
    }
};

}  // namespace

OwnTasks::Ticket OwnTasks::ticket_for(uint64_t key) {
    const auto use = std::make_shared<Use>();
    use->key = key;
    use->end = [this, key] {
        const base::MutexLock lock(mutex_);
        Own& own = tasks_.at(key);
        --own.tickets;
        own.used_ms = now_ms_();
    };
    ++tasks_.at(key).tickets;
    return {use, &use->key};
}

OwnTasks::Ticket OwnTasks::add(uint64_t key, const std::string& collection) {
    const base::MutexLock lock(mutex_);
    tasks_[key].collection = collection;
    return ticket_for(key);
}

OwnTasks::Ticket OwnTasks::share(const Catalogue& catalogue, const std::string& collection) {
    const base::MutexLock lock(mutex_);
    for (const auto& [key, own] : tasks_) {
        if (own.is_closed || own.collection != collection) continue;
        const auto known = catalogue.tasks.find(key);
        if (known != catalogue.tasks.end() && !known->second.is_abandoned) return ticket_for(key);
    }
    return nullptr;
}

void OwnTasks::fail(const Ticket& ticket, const std::vector<payload::PointId>& ids) {
    const base::MutexLock lock(mutex_);
    Own& own = tasks_.at(*ticket);
    own.is_closed = own.has_failed = true;
    auto all = std::exchange(own.ids, std::nullopt);
    if (!all || all->size() + ids.size() > kFailedIdsMax) return;
    all->insert(all->end(), ids.begin(), ids.end());
    own.ids = std::move(all);
}

std::map<uint64_t, OwnTasks::Own> OwnTasks::close_unused(uint64_t idle_ms) {
    std::map<uint64_t, Own> out;
    const base::MutexLock lock(mutex_);
    for (auto& [key, own] : tasks_) {
        if (own.tickets != 0) continue;
        own.is_closed |= is_staged(own.collection) || now_ms_() >= own.used_ms + idle_ms;
        if (own.is_closed) out.emplace(key, own);
    }
    return out;
}

bool OwnTasks::contains(uint64_t key) const {
    const base::MutexLock lock(mutex_);
    return tasks_.contains(key);
}

void OwnTasks::forget(uint64_t key) {
    const base::MutexLock lock(mutex_);
    GRAPE_DCHECK(!tasks_.contains(key) || tasks_.at(key).tickets == 0);
    tasks_.erase(key);
}

}  // namespace grape::net::cluster::repair
