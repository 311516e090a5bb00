// Runs work on the thread of JavaScript, for callbacks that the library makes on its own threads.
#pragma once

#include <node_api.h>

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>

#include "grape/grape.h"
#include "pool.h"

namespace grape::node {

// Something to do on the thread of JavaScript.
class Task {
  public:
    Task() = default;
    Task(const Task&) = delete;
    Task& operator=(const Task&) = delete;
    virtual ~Task() = default;
    virtual void run(napi_env env) = 0;
};

// The JavaScript functions that the package registers with setup().
enum class Event { DONE, EMBED, PROGRESS, LOG, COUNT };

class MainThread;

// A question that a thread of the library asks JavaScript, which calls answer() with its number.
class Question : public Task {
  public:
    ~Question() override;
    void run(napi_env env) final;

  protected:
    // Returns whether JavaScript has received the question.
    virtual bool ask(napi_env env, MainThread& main) = 0;
    uint32_t number() const { return number_; }

  private:
    friend MainThread;
    MainThread* main_ = nullptr;
    uint32_t number_ = 0;
    bool was_asked_ = false;
};

// Called on the thread of JavaScript while the other thread waits.
using Answer = std::function<grape_status(napi_env env, napi_value answer)>;

// The state of the addon in one Node environment: the main program, or a worker.
class MainThread {
  public:
    explicit MainThread(napi_env env);

    // Returns the state that belongs to the environment.
    static MainThread& of(napi_env env);

    void set_events(napi_env env, napi_value functions);

    // Calls a registered function. Returns null if it has thrown an exception.
    napi_value call(napi_env env, Event event, size_t count, const napi_value* arguments);

    // Runs the task later. Any thread may call this.
    void post(std::unique_ptr<Task> task);

    // Waits for the answer and returns its status, or GRAPE_E_CANCELLED if the environment ends
    // or the call is stopped first. Threads of the library call this.
    grape_status ask(std::unique_ptr<Question> question, Answer answer);
    void answer(napi_env env, uint32_t number, napi_value value);

    // Cancels all current and later questions and finishes the pool: the environment is ending.
    void stop();

    Pool& pool() { return pool_; }

    // While requests are running, the environment must not end.
    void begin_request(napi_env env);
    void end_request(napi_env env);

    // Databases that must be closed before the environment ends.
    void add(grape_db* db);
    void remove(grape_db* db);

  private:
    friend Question;
    struct Waiting {
        Answer answer;
        bool is_answered = false;
        grape_status status = GRAPE_E_CANCELLED;
    };

    void give_up(uint32_t question);
    static void end(void* self);

    napi_threadsafe_function queue_ = nullptr;
    napi_ref events_[static_cast<size_t>(Event::COUNT)] = {};
    uint32_t requests_ = 0;  // running now
    Pool pool_;

    std::mutex mutex_;  // guards the members below
    std::condition_variable answered_;
    std::map<uint32_t, Waiting*> waiting_;
    uint32_t last_question_ = 0;
    bool has_ended_ = false;
    std::set<grape_db*> databases_;
};

}  // namespace grape::node
