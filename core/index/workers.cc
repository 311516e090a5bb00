#include "core/index/workers.h"

#include <algorithm>
#include <new>

#include "core/base/cat.h"
#include "core/base/nomem.h"
#include "core/base/result.h"
#include "core/index/stop_token.h"

namespace grape::index {

// Works with fewer threads if some cannot be started. It must not throw once one is running.
Workers::Workers(size_t count) {
    threads_.reserve(count);
    for (size_t worker = 1; worker < count; ++worker) {
        const base::Status started = base::catch_nomem([&]() -> base::Status {
            auto thread = std::make_unique<base::Thread>();
            GRAPE_TRY(thread->start(base::cat("grape graph ", worker % 100),
                                    [this, worker] { serve(worker); }));
            threads_.push_back(std::move(thread));
            return {};
        });
        if (!started.ok()) return;
    }
}

Workers::~Workers() {
    {
        const base::MutexLock lock(mutex_);
        closing_ = true;
    }
    work_.notify_all();
    for (const auto& thread : threads_) thread->join();
}

void Workers::serve(size_t worker) {
    uint64_t seen = 0;
    while (true) {
        {
            const base::MutexLock lock(mutex_);
            while (round_ == seen && !closing_) work_.wait(mutex_);
            if (closing_) return;
            seen = round_;
        }
        take_items(worker, nullptr);
        const base::MutexLock lock(mutex_);
        if (--busy_ == 0) done_.notify_one();
    }
}

void Workers::take_items(size_t worker, const std::function<bool()>* stop) {
    try {
        while (!stopped_.load(std::memory_order_relaxed)) {
            const size_t first = next_.fetch_add(at_once_, std::memory_order_relaxed);
            if (first >= items_) return;
            if (stop != nullptr && *stop && (*stop)()) {
                stopped_.store(true, std::memory_order_relaxed);
                return;
            }
            const size_t end = std::min(items_, first + at_once_);
            for (size_t item = first; item < end; ++item) (*body_)(item, worker);
        }
    } catch (const std::bad_alloc&) {
        out_of_memory_.store(true, std::memory_order_relaxed);
        stopped_.store(true, std::memory_order_relaxed);
    }
}

void Workers::start(size_t items, size_t at_once, const Body& body) {
    body_ = &body;
    at_once_ = at_once;
    items_ = items;
    next_.store(0, std::memory_order_relaxed);
    stopped_.store(false, std::memory_order_relaxed);
    out_of_memory_.store(false, std::memory_order_relaxed);
    {
        const base::MutexLock lock(mutex_);
        ++round_;
        busy_ = threads_.size();
    }
    work_.notify_all();
}

base::Status Workers::run(size_t items, const std::function<bool()>& stop, const Body& body) {
    constexpr size_t kItemsAtOnce = 16;
    start(items, kItemsAtOnce, body);
    take_items(0, &stop);
    const base::MutexLock lock(mutex_);
    while (busy_ != 0) done_.wait(mutex_);
    return outcome();
}

base::Status Workers::run_long(size_t items, const std::function<void()>& look, const Body& body) {
    start(items, 1, body);
    take_items(0, nullptr);
    for (;; look()) {
        const base::MutexLock lock(mutex_);
        if (busy_ != 0) done_.wait_for(mutex_, kStopCheckTime);
        if (busy_ == 0) return outcome();
    }
}

base::Status Workers::outcome() const {
    if (out_of_memory_.load(std::memory_order_relaxed)) {
        return base::Status::make_nomem("out of memory");
    }
    if (stopped_.load(std::memory_order_relaxed)) {
        return base::Status::make_cancelled("graph build: stopped");
    }
    return {};
}

}  // namespace grape::index
