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
        for (const pthread_t thread : std::exchange(queue.threads, {}))
            pthread_join(thread, nullptr);
    }
}

void Pool::start_thread(Queue& queue) {
    constexpr size_t STACK_BYTES = 8 << 20;  // as in Node's pool; musl's default is too small
    const auto run = [](void* data) -> void* {
        auto* const own = static_cast<Queue*>(data);
        own->pool->serve(*own);
        return nullptr;
    };
    if (queue.threads.empty()) queue.pool = this;
    pthread_t& thread = queue.threads.emplace_back();
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    const int error = pthread_create(&thread, &attributes, run, &queue);
    pthread_attr_destroy(&attributes);
    if (error != 0) queue.threads.pop_back();
    if (queue.threads.empty())
        throw std::system_error(error, std::generic_category(), "cannot start a thread");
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
