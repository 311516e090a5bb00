#include "main_thread.h"

#include <chrono>
#include <utility>

namespace grape::node {
namespace {

// Called by Node on the thread of JavaScript. `env` is null if the environment is ending.
void run_task(napi_env env, napi_value, void*, void* data) {
    const std::unique_ptr<Task> task(static_cast<Task*>(data));
    if (env != nullptr) task->run(env);
}

}  // namespace

Question::~Question() {
    if (!was_asked_) main_->give_up(number_);
}

void Question::run(napi_env env) {
    was_asked_ = ask(env, *main_);
}

MainThread::MainThread(napi_env env) {
    napi_value name = nullptr;
    napi_create_string_utf8(env, "grapedb", NAPI_AUTO_LENGTH, &name);
    napi_create_threadsafe_function(env, nullptr, nullptr, name, 0, 1, nullptr, nullptr, nullptr,
                                    run_task, &queue_);
    napi_unref_threadsafe_function(env, queue_);
    const auto free_self = [](napi_env, void* self, void*) {
        delete static_cast<MainThread*>(self);
    };
    napi_set_instance_data(env, this, free_self, nullptr);
    // Hooks run in reverse order: this one while the queue still exists.
    napi_add_env_cleanup_hook(env, end, this);
}

MainThread& MainThread::of(napi_env env) {
    void* self = nullptr;
    napi_get_instance_data(env, &self);
    return *static_cast<MainThread*>(self);
}

void MainThread::set_events(napi_env env, napi_value functions) {
    for (uint32_t i = 0; i < static_cast<uint32_t>(Event::COUNT); i++) {
        napi_value function = nullptr;
        napi_get_element(env, functions, i, &function);
        napi_create_reference(env, function, 1, &events_[i]);
    }
}

napi_value MainThread::call(napi_env env, Event event, size_t count, const napi_value* arguments) {
    napi_value function = nullptr, self = nullptr, result = nullptr;
    napi_get_reference_value(env, events_[static_cast<size_t>(event)], &function);
    napi_get_undefined(env, &self);
    const napi_status status = napi_call_function(env, self, function, count, arguments, &result);
    return status == napi_ok ? result : nullptr;
}

void MainThread::post(std::unique_ptr<Task> task) {
    Task* const data = task.release();
    if (napi_call_threadsafe_function(queue_, data, napi_tsfn_nonblocking) != napi_ok) delete data;
}

grape_status MainThread::ask(std::unique_ptr<Question> question, Answer answer) {
    Waiting waiting{std::move(answer)};
    std::unique_lock lock(mutex_);
    const uint32_t number = ++last_question_;
    waiting_[number] = &waiting;
    question->main_ = this;
    question->number_ = number;
    lock.unlock();
    post(std::move(question));
    lock.lock();
    constexpr std::chrono::milliseconds kStopCheckTime{20};
    const auto is_over = [&] {
        return waiting.is_answered || has_ended_ || grape_is_stopped() != 0;
    };
    while (!is_over()) answered_.wait_for(lock, kStopCheckTime);
    waiting_.erase(number);
    return waiting.status;
}

void MainThread::answer(napi_env env, uint32_t number, napi_value value) {
    const std::lock_guard lock(mutex_);
    const auto found = waiting_.find(number);
    if (found == waiting_.end() || found->second->is_answered) return;
    found->second->status = found->second->answer(env, value);
    found->second->is_answered = true;
    answered_.notify_all();
}

void MainThread::stop() {
    {
        const std::lock_guard lock(mutex_);
        has_ended_ = true;
    }
    answered_.notify_all();
    pool_.finish();
}

void MainThread::give_up(uint32_t number) {
    const std::lock_guard lock(mutex_);
    const auto found = waiting_.find(number);
    if (found != waiting_.end()) found->second->is_answered = true;
    answered_.notify_all();
}

void MainThread::begin_request(napi_env env) {
    if (requests_++ == 0) napi_ref_threadsafe_function(env, queue_);
}

void MainThread::end_request(napi_env env) {
    if (--requests_ == 0) napi_unref_threadsafe_function(env, queue_);
}

void MainThread::add(grape_db* db) {
    std::unique_lock lock(mutex_);
    if (!has_ended_) {
        databases_.insert(db);
        return;
    }
    lock.unlock();
    grape_close(db, nullptr);
}

void MainThread::remove(grape_db* db) {
    const std::lock_guard lock(mutex_);
    databases_.erase(db);
}

// Threads of the library must not use the memory of JavaScript after the environment has ended, so
// this waits for them.
void MainThread::end(void* data) {
    auto* const self = static_cast<MainThread*>(data);
    self->stop();
    for (grape_db* db : self->databases_) grape_close(db, nullptr);
}

}  // namespace grape::node
