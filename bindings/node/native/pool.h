// Threads for calls of the library that block. Node's own pool is small, and the program and its
// embedders need it for files and DNS.
#pragma once

#include <array>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

#include "grape/grape.h"

namespace grape::node {

// Each lane has its own queue and threads. Only calls in TEXTS and CLOSING wait for embedders.
enum class Lane { PLAIN, TEXTS, CLOSING, COUNT };

// Threads start when they are needed. Only await_start() may be called outside the thread of
// JavaScript.
class Pool {
  public:
    struct Call {
        const grape_db* db;
        const grape_stop* stop;
        std::function<void(bool is_withdrawn)> run;
    };

    // Throws if the lane has no thread, and none can be started.
    void add(Lane lane, Call call);

    // Ends the call with this token, if it is waiting for a thread.
    void withdraw(const grape_stop* stop);

    // Returns when no call of the database is waiting for a thread.
    void await_start(const grape_db* db);

    // Waits for all calls and ends the threads. Later calls run within add().
    void finish();

  private:
    struct Queue {
        std::deque<Call> calls;
        std::vector<std::thread> threads;
        size_t running = 0;
        std::condition_variable added;
    };

    void start_thread(Queue& queue);
    void serve(Queue& queue);

    std::mutex mutex_;  // guards the members below
    std::array<Queue, static_cast<size_t>(Lane::COUNT)> queues_;
    std::condition_variable removed_;
    bool is_finished_ = false;
};

}  // namespace grape::node
