#include "pool.h"

#include <algorithm>
#include <system_error>
#include <thread>
#include <utility>

namespace grape::node {
namespace {

size_t threads_max(Lane lane) {
    constexpr unsigned FEWEST = 4, MOST = 64;
    static const unsigned cores = std::thread::hardware_concurrency();
    return lane == Lane::PLAIN ? std::clamp(cores, FEWEST, MOST) : MOST;
}

}  // namespace

void Pool::add(Lane lane, Call call) {
    std::unique_lock lock(mutex_);
    if (is_finished_) {
        lock.unlock();
        return call.run(false);
    }
    Queue& queue = queues_[static_cast<size_t>(lane)];
    const size_t needed = queue.running + queue.calls.size() + 1;
    if (queue.threads.size() < std::min(needed, threads_max(lane))) start_thread(queue);
    queue.calls.push_back(std::move(call));
    queue.added.notify_one();
}

void Pool::withdraw(const grape_stop* stop) {
    std::unique_lock lock(mutex_);
    for (Queue& queue : queues_) {
        const auto found = std::ranges::find(queue.calls, stop, &Call::stop);
        if (found == queue.calls.end()) continue;
        const Call call = std::move(*found);
        queue.calls.erase(found);
        lock.unlock();
        removed_.notify_all();
        return call.run(true);
    }
}

void Pool::await_start(const grape_db* db) {
    const auto has_call = [db](const Queue& queue) {
        return std::ranges::find(queue.calls, db, &Call::db) != queue.calls.end();
    };
    std::unique_lock lock(mutex_);
    removed_.wait(lock, [&] { return std::ranges::none_of(queues_, has_call); });
}

void Pool::finish() {
    {
        const std::lock_guard lock(mutex_);
        is_finished_ = true;
    }
    for (Queue& queue : queues_) {
        queue.added.notify_all();
        for (std::thread& thread : std::exchange(queue.threads, {})) thread.join();
    }
}

void Pool::start_thread(Queue& queue) {
    try {
        queue.threads.emplace_back([this, &queue] { serve(queue); });
    } catch (const std::system_error&) {
        if (queue.threads.empty()) throw;
    }
}

void Pool::serve(Queue& queue) {
    std::unique_lock lock(mutex_);
    while (true) {
        queue.added.wait(lock, [&] { return is_finished_ || !queue.calls.empty(); });
        if (queue.calls.empty()) return;
        const Call call = std::move(queue.calls.front());
        queue.calls.pop_front();
        queue.running++;
        lock.unlock();
        removed_.notify_all();
        call.run(false);
        lock.lock();
        queue.running--;
    }
}

}  // namespace grape::node
