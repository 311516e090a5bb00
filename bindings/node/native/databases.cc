#include "databases.h"

#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "arguments.h"
#include "main_thread.h"

namespace grape::node {
namespace {

// How a call on a thread of the pool has ended.
struct Outcome : Task {
    void run(napi_env env) override {
        MainThread& main = MainThread::of(env);
        main.end_request(env);
        const bool has_failed = error.status < 0;
        const napi_value arguments[] = {make_number(env, job),
                                        has_failed ? make_failure(env, error) : make_undefined(env),
                                        has_failed ? make_undefined(env) : result(env)};
        main.call(env, Event::DONE, std::size(arguments), arguments);
    }
    double job = 0;
    std::function<napi_value(napi_env)> result;
    grape_error error = GRAPE_ERROR_INIT;
};

struct Job {
    double number;
    const grape_db* db = nullptr;
    Lane lane = Lane::PLAIN;
    const grape_stop* stop = nullptr;
};

// Runs `call` on another thread, then reports `result` or the error.
napi_value start(napi_env env, const Job& job, std::function<void(grape_error*)> call,
                 std::function<napi_value(napi_env)> result = make_undefined) {
    MainThread& main = MainThread::of(env);
    auto outcome = std::make_unique<Outcome>();
    outcome->job = job.number;
    outcome->result = std::move(result);
    auto run = [&main, call = std::move(call), own = outcome.get()](bool is_withdrawn) {
        if (is_withdrawn) {
            own->error.status = GRAPE_E_CANCELLED;
        } else {
            call(&own->error);
        }
        main.post(std::unique_ptr<Task>(own));
    };
    main.pool().add(job.lane, {job.db, job.stop, std::move(run)});
    (void)outcome.release();  // run() owns it now
    main.begin_request(env);
    return nullptr;
}

// Whether a JSON body may have texts for an embedder. Escapes can hide the letters of a name.
bool may_have_texts(const std::string& body) {
    const auto has = [&](const char* part) { return body.find(part) != std::string::npos; };
    return (has("\"text\"") && has("\"model\"")) || has("\\u006") || has("\\u007");
}

struct LogMessage : Task {
    void run(napi_env env) override {
        const napi_value arguments[] = {make_number(env, connection), make_number(env, level),
                                        make_text(env, text.data(), text.size())};
        MainThread::of(env).call(env, Event::LOG, std::size(arguments), arguments);
    }
    double connection = 0;
    int32_t level = 0;
    std::string text;
};

struct Logger {
    MainThread* main;
    double connection;
};

void log(void* ctx, int32_t level, const char* message) {
    const auto* const logger = static_cast<Logger*>(ctx);
    auto task = std::make_unique<LogMessage>();
    task->connection = logger->connection;
    task->level = level;
    task->text = message;
    logger->main->post(std::move(task));
}

struct Progress : Question {
    bool ask(napi_env env, MainThread& main) override {
        const napi_value arguments[] = {make_number(env, number()), make_number(env, job),
                                        make_number(env, static_cast<double>(done)),
                                        make_number(env, static_cast<double>(total))};
        return main.call(env, Event::PROGRESS, std::size(arguments), arguments) != nullptr;
    }
    double job = 0;
    uint64_t done = 0, total = 0;
};

struct Backup {
    MainThread* main;
    double job;
};

// The answer is `true` to continue.
int32_t report_progress(void* ctx, uint64_t done, uint64_t total) {
    const auto* const backup = static_cast<Backup*>(ctx);
    auto question = std::make_unique<Progress>();
    question->job = backup->job;
    question->done = done;
    question->total = total;
    return backup->main->ask(std::move(question), [](napi_env env, napi_value answer) {
        bool continues = false;
        napi_get_value_bool(env, answer, &continues);
        return continues ? GRAPE_OK : GRAPE_E_CANCELLED;
    });
}

// Returns a function for JavaScript that stops the calls with this token, or null.
napi_value make_abort(napi_env env, const std::shared_ptr<grape_stop>& stop) {
    using Owner = std::shared_ptr<grape_stop>;
    const auto call = [](napi_env own_env, napi_callback_info info) -> napi_value {
        void* token = nullptr;
        if (napi_get_cb_info(own_env, info, nullptr, nullptr, nullptr, &token) != napi_ok)
            return nullptr;
        grape_request_stop(static_cast<grape_stop*>(token));
        MainThread::of(own_env).pool().withdraw(static_cast<grape_stop*>(token));
        return nullptr;
    };
    const auto release = [](napi_env, void* owner, void*) { delete static_cast<Owner*>(owner); };
    auto* const owner = new Owner(stop);
    napi_value abort = nullptr;
    if (napi_create_function(env, "abort", NAPI_AUTO_LENGTH, call, stop.get(), &abort) == napi_ok &&
        napi_add_finalizer(env, abort, owner, release, nullptr, nullptr) == napi_ok)
        return abort;
    delete owner;
    return nullptr;
}

}  // namespace

napi_value open(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    const double job = arguments.number(0);
    const std::string path = arguments.text(1);
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    options.flags = arguments.u64(2);
    options.durability = static_cast<int32_t>(arguments.u32(3));
    options.group_delay_ms = arguments.u32(4);
    options.submit_threads_max = arguments.u32(5);
    options.submit_waiting_max = arguments.u32(6);
    options.memory_bytes_max = arguments.u64(7);
    const std::optional<std::string> key = arguments.optional_text(8);
    options.build_threads_max = arguments.u32(9);
    const std::optional<std::string> archive = arguments.optional_text(10);
    if (!arguments.is_valid()) return nullptr;
    MainThread* const main = &MainThread::of(env);
    options.log = log;
    options.log_ctx = new Logger{main, job};
    options.log_ctx_free = [](void* ctx) { delete static_cast<Logger*>(ctx); };
    const auto db = std::make_shared<grape_db*>(nullptr);
    return start(
        env, {job},
        [=](grape_error* error) mutable {
            if (key) options.key = key->c_str();
            if (archive) options.archive = archive->c_str();
            if (grape_open(path.c_str(), &options, db.get(), error) == GRAPE_OK) main->add(*db);
        },
        [=](napi_env own_env) {
            napi_value handle = nullptr;
            napi_create_external(own_env, *db, nullptr, nullptr, &handle);
            return handle;
        });
}

napi_value close(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    const double job = arguments.number(0);
    grape_db* const db = arguments.db(1);
    if (!arguments.is_valid()) return nullptr;
    MainThread* const main = &MainThread::of(env);
    return start(env, {job, nullptr, Lane::CLOSING}, [=](grape_error* error) {
        main->pool().await_start(db);
        grape_close(db, error);
        main->remove(db);
    });
}

napi_value backup(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    const double job = arguments.number(0);
    grape_db* const db = arguments.db(1);
    const std::string path = arguments.text(2);
    const std::string collection = arguments.optional_text(3).value_or("");
    const std::optional<std::string> key = arguments.optional_text(4);
    if (!arguments.is_valid()) return nullptr;
    MainThread* const main = &MainThread::of(env);
    return start(env, {job, db}, [=](grape_error* error) {
        Backup self{main, job};
        grape_backup_options options = GRAPE_BACKUP_OPTIONS_INIT;
        options.collection = collection.empty() ? nullptr : collection.c_str();
        if (key) options.key = key->c_str();
        options.progress = report_progress;
        options.progress_ctx = &self;
        (void)!grape_backup(db, path.c_str(), &options, error);
    });
}

napi_value restore(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    const double job = arguments.number(0);
    grape_db* const db = arguments.db(1);
    const std::string source = arguments.text(2), options = arguments.text(3);
    if (!arguments.is_valid()) return nullptr;
    const auto json = std::make_shared<std::string>();
    const auto stop = std::make_shared<grape_stop>(grape_stop GRAPE_STOP_INIT);
    const napi_value abort = make_abort(env, stop);
    start(
        env, {job, db, Lane::TEXTS, stop.get()},
        [=](grape_error* error) {
            grape_buffer report = GRAPE_BUFFER_INIT;
            grape_set_stop(stop.get());
            const grape_status status =
                grape_restore(db, source.c_str(), options.c_str(), &report, error);
            grape_set_stop(nullptr);
            if (status == GRAPE_OK) json->assign(report.data, report.size);
            grape_buffer_release(&report);
        },
        [=](napi_env own_env) { return make_text(own_env, json->data(), json->size()); });
    return abort;
}

napi_value health(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    const double job = arguments.number(0);
    grape_db* const db = arguments.db(1);
    if (!arguments.is_valid()) return nullptr;
    const auto json = std::make_shared<std::string>();
    return start(
        env, {job, db},
        [=](grape_error* error) {
            grape_buffer report = GRAPE_BUFFER_INIT;
            const grape_status status = grape_health(db, nullptr, &report, error);
            if (status == GRAPE_OK) json->assign(report.data, report.size);
            grape_buffer_release(&report);
        },
        [=](napi_env own_env) { return make_text(own_env, json->data(), json->size()); });
}

napi_value release_memory(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    const double job = arguments.number(0);
    grape_db* const db = arguments.db(1);
    if (!arguments.is_valid()) return nullptr;
    return start(env, {job, db},
                 [=](grape_error* error) { (void)!grape_release_memory(db, error); });
}

napi_value rest(napi_env env, napi_callback_info info) {
    struct Response {
        int32_t status = 0;
        std::string body;
    };
    Arguments arguments(env, info);
    const double job = arguments.number(0);
    grape_db* const db = arguments.db(1);
    const std::string method = arguments.text(2), path = arguments.text(3);
    const std::string query = arguments.text(4), body = arguments.text(5);
    if (!arguments.is_valid()) return nullptr;
    const auto response = std::make_shared<Response>();
    const auto stop = std::make_shared<grape_stop>(grape_stop GRAPE_STOP_INIT);
    const napi_value abort = make_abort(env, stop);
    start(
        env, {job, db, may_have_texts(body) ? Lane::TEXTS : Lane::PLAIN, stop.get()},
        [=](grape_error* error) {
            grape_buffer reply = GRAPE_BUFFER_INIT;
            grape_set_stop(stop.get());
            const grape_status status =
                grape_rest(db, method.c_str(), path.c_str(), query.c_str(), body.data(),
                           body.size(), &response->status, &reply, error);
            grape_set_stop(nullptr);
            if (status == GRAPE_OK) response->body.assign(reply.data, reply.size);
            grape_buffer_release(&reply);
        },
        [=](napi_env own_env) {
            return make_array(own_env,
                              {make_number(own_env, response->status),
                               make_text(own_env, response->body.data(), response->body.size())});
        });
    return abort;
}

}  // namespace grape::node
