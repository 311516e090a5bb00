// Runs a function on a pool of threads. Thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "core/base/thread_pool.h"

namespace grape::net::transport {

// Returns an error if the pool is closed or full. Closing it discards the waiting functions.
inline base::Status run_on(base::ThreadPool& pool, std::function<void()> function) {
    class Work final : public base::ThreadPool::Task {
      public:
        explicit Work(std::function<void()> given) : function_(std::move(given)) {}
        void run() noexcept override { function_(); }
        void cancel() noexcept override {}

      private:
        const std::function<void()> function_;
    };
    uint64_t ticket = 0;
    return pool.submit(std::make_unique<Work>(std::move(function)), &ticket);
}

}  // namespace grape::net::transport
