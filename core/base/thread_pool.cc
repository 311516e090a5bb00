#include "core/base/thread_pool.h"

#include <algorithm>
#include <utility>

#include "core/base/result.h"

namespace grape::base {

ThreadPool::ThreadPool(Options options) : options_(std::move(options)) {}

ThreadPool::~ThreadPool() {
    close();
}

// Starts a thread if no idle one is left for the next task and the limit allows it. Fails only if
// the pool has no thread at all, because then the task would never run. Otherwise the existing
// threads run it later.
Status ThreadPool::make_thread_if_needed() {
    if (waiting() < idle_ || threads_.size() >= options_.threads_max) return {};
    threads_.reserve(threads_.size() + 1);
    auto thread = std::make_unique<Thread>();
    const Status started = thread->start(options_.name, [this] { work(); });
    if (!started.ok()) return threads_.empty() ? started : Status();
    threads_.push_back(std::move(thread));
    ++idle_;
    return {};
}

Status ThreadPool::submit(std::unique_ptr<Task> task, uint64_t* ticket) {
    const MutexLock lock(mutex_);
    if (closed_) return Status::make_closed("the database is being closed");
    if (waiting() >= options_.waiting_max) {
        return Status::make_busy("too many requests are waiting (maximum ", options_.waiting_max,
                                 "); try again later");
    }
    if (system::kHasThreads) GRAPE_TRY(make_thread_if_needed());
    // Allocate the queue entry before moving the task into it. If the allocation throws, `task`
    // still owns the task and deletes it after the lock is released.
    std::unique_ptr<Task>& place = waiting_[last_ticket_ + 1];
    place = std::move(task);
    place->ticket = *ticket = ++last_ticket_;
    wake_.notify_one();
    // A task that another one submits runs after it.
    while (!system::kHasThreads && running_.empty() && waiting() != 0) run_next();
    return {};
}

bool ThreadPool::cancel(uint64_t ticket) {
    const MutexLock lock(mutex_);
    Tasks::node_type node = waiting_.extract(ticket);
    if (node.empty()) {
        const auto running = running_.find(ticket);
        return running != running_.end() && running->second->stop();
    }
    cancelled_.insert(std::move(node));  // moves the map node, so cancelling needs no memory
    return true;
}

bool ThreadPool::try_to_stop(uint64_t ticket) {
    const MutexLock lock(mutex_);
    const auto running = running_.find(ticket);
    if (running == running_.end()) return false;
    running->second->try_to_stop();
    return true;
}

void ThreadPool::refuse() {
    const MutexLock lock(mutex_);
    closed_ = true;
    cancelled_.merge(waiting_);
    wake_.notify_all();
}

void ThreadPool::close() {
    refuse();
    std::vector<std::unique_ptr<Thread>> threads;
    {
        const MutexLock lock(mutex_);
        threads.swap(threads_);
    }
    for (const auto& thread : threads) thread->join();
}

bool ThreadPool::is_own_thread() const {
    const MutexLock lock(mutex_);
    if (!system::kHasThreads) return !running_.empty();
    return std::any_of(threads_.begin(), threads_.end(),
                       [](const auto& thread) { return thread->is_current(); });
}

size_t ThreadPool::thread_count() const {
    const MutexLock lock(mutex_);
    return threads_.size();
}

void ThreadPool::work() {
    const MutexLock lock(mutex_);
    while (true) {
        if (waiting() != 0) {
            run_next();
        } else if (closed_) {
            return;
        } else {
            wake_.wait(mutex_);
        }
    }
}

void ThreadPool::run_next() {
    const bool cancelled = !cancelled_.empty();
    Tasks& tasks = cancelled ? cancelled_ : waiting_;
    Task* const task = running_.insert(tasks.extract(tasks.begin())).position->second.get();
    --idle_;
    mutex_.unlock();
    if (cancelled) {
        task->cancel();
    } else {
        task->run();
    }
    mutex_.lock();
    Tasks::node_type done = running_.extract(task->ticket);
    mutex_.unlock();
    done = {};  // deletes the task
    mutex_.lock();
    ++idle_;
}

}  // namespace grape::base
