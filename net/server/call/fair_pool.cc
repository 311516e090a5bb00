#include "net/server/call/fair_pool.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/nomem.h"
#include "core/base/result.h"
#include "net/transport/run_on.h"

namespace grape::net::server::call {

namespace {

uint32_t with_reserve(bool has_reserve, uint32_t max) {
    return has_reserve ? max + max / 4 : max;
}

}  // namespace

FairPool::FairPool(Options options)
    : options_(std::move(options)),
      threads_({options_.name, with_reserve(options_.has_reserve, options_.running_max), SIZE_MAX}),
      spare_threads_(
          {options_.name, with_reserve(options_.has_reserve, options_.started_max), SIZE_MAX}) {}

base::Status FairPool::submit(const void* client, const std::function<void()>& work,
                              uint32_t own_running_max) {
    std::list<std::function<void()>> added = {work};
    const base::MutexLock lock(mutex_);
    if (is_closed_) return base::Status::make_closed("the server is stopping");
    const auto [found, is_new] = clients_.try_emplace(client);
    Client& own = found->second;
    if (is_new) own.last_turn = ++turns_;
    own.running_max = own_running_max;
    own.queue.splice(own.queue.end(), added);
    add(own, &Counts::waiting, 1);
    base::Status status = advance();
    if (own.waiting == 0) return {};
    add(own, &Counts::waiting, -1);
    // A client that has nothing waiting gets a place even if the reserve is used up. The number of
    // open requests limits such clients.
    if (status.ok() &&
        (own.waiting == 0 || has_room(own, &Counts::waiting, options_.waiting_max))) {
        add(own, &Counts::waiting, 1);
        return {};
    }
    added.splice(added.end(), own.queue, std::prev(own.queue.end()));
    if (own.started + own.waiting == 0) clients_.erase(found);
    return status.ok() ? base::Status::make_busy("too many requests are waiting") : status;
}

void FairPool::close() {
    {
        // Destroyed without the lock, because that may record a call.
        std::list<std::function<void()>> discarded;
        const base::MutexLock lock(mutex_);
        is_closed_ = true;
        for (auto& [client, own] : clients_) {
            discarded.splice(discarded.end(), own.queue);
            own.waiting = 0;
        }
        all_.waiting = 0;
        resumed_.notify_all();
    }
    threads_.close();
    spare_threads_.close();
}

bool FairPool::has_room(const Client& own, uint32_t Counts::*count, uint32_t max) const {
    const bool has_reserve = options_.has_reserve || count == &Counts::waiting;
    return all_.*count < max || (all_.*count < with_reserve(has_reserve, max) &&
                                 own.*count < std::max<size_t>(max / clients_.size(), 1));
}

bool FairPool::may_start(const Client& own) const {
    return own.waiting != 0 && has_room(own, &Counts::started, options_.started_max);
}

void FairPool::add(Client& own, uint32_t Counts::*count, int change) {
    GRAPE_DCHECK(change > 0 || own.*count != 0);
    own.*count += static_cast<uint32_t>(change);
    all_.*count += static_cast<uint32_t>(change);
}

FairPool::Clients::iterator FairPool::choose() {
    auto best = clients_.end();
    if (is_closed_ || all_.waiting + all_.resuming == 0 ||
        all_.running >= with_reserve(options_.has_reserve, options_.running_max))
        return best;
    const auto rank = [](const Client& own) { return std::pair(own.running, own.last_turn); };
    for (auto each = clients_.begin(); each != clients_.end(); ++each) {
        const Client& own = each->second;
        if ((own.resuming != 0 || may_start(own)) && own.running < own.running_max &&
            has_room(own, &Counts::running, options_.running_max) &&
            (best == clients_.end() || rank(own) < rank(best->second)))
            best = each;
    }
    return best;
}

base::Status FairPool::advance() {
    for (auto next = choose(); next != clients_.end(); next = choose()) {
        Client& own = next->second;
        own.has_resumed_last = own.resuming != 0 && !(own.has_resumed_last && may_start(own));
        if (own.has_resumed_last) {
            add(own, &Counts::resuming, -1);
            ++own.resumed;
            resumed_.notify_all();
        } else {
            const bool is_spare =
                on_threads_ == with_reserve(options_.has_reserve, options_.running_max);
            GRAPE_TRY(base::catch_nomem([&] {
                return transport::run_on(
                    is_spare ? spare_threads_ : threads_,
                    [this, is_spare, client = next->first, work = own.queue.front()] {
                        work();
                        end(client, is_spare);
                    });
            }));
            if (!is_spare) ++on_threads_;
            own.queue.pop_front();  // the thread keeps its copy until end() has had the lock
            add(own, &Counts::waiting, -1);
            add(own, &Counts::started, 1);
        }
        add(own, &Counts::running, 1);
        own.last_turn = ++turns_;
    }
    return {};
}

void FairPool::end(const void* client, bool is_spare) {
    const base::MutexLock lock(mutex_);
    if (is_closed_) return;
    GRAPE_DCHECK(is_spare || on_threads_ != 0);
    if (!is_spare) --on_threads_;
    Client& own = clients_.at(client);
    add(own, &Counts::running, -1);
    add(own, &Counts::started, -1);
    if (own.started + own.waiting == 0) clients_.erase(client);
    static_cast<void>(advance());
}

void FairPool::pause(const void* client) {
    const base::MutexLock lock(mutex_);
    if (is_closed_) return;
    add(clients_.at(client), &Counts::running, -1);
    static_cast<void>(advance());
}

void FairPool::resume(const void* client) {
    const base::MutexLock lock(mutex_);
    if (is_closed_) return;
    Client& own = clients_.at(client);
    add(own, &Counts::resuming, 1);
    const uint64_t number = own.resumed + own.resuming;
    static_cast<void>(advance());
    while (own.resumed < number && !is_closed_) resumed_.wait(mutex_);
}

}  // namespace grape::net::server::call
