#include "capi/shared/session.h"

#include <algorithm>
#include <chrono>
#include <new>

#include "capi/shared/local_runner.h"
#include "core/base/clock.h"
#include "core/base/nomem.h"
#include "core/base/random.h"
#include "storage/directory/directory.h"
#include "storage/directory/directory_keys.h"
#include "storage/directory/directory_lock.h"

namespace grape::capi::shared {

using base::Code;
using base::MutexLock;
using base::Result;
using base::Status;

namespace {

// Whether the error of a repeated write means that no attempt has changed anything. The engine
// returns these errors only after it has looked up the idempotency key. The others can come from
// opening the database or connecting to it, and from a copy that an earlier attempt has begun.
bool is_certain(const Status& status) {
    switch (status.code()) {
        case Code::ok:
        case Code::invalid:
        case Code::not_found:
        case Code::exists:
        case Code::limit:
        case Code::conflict:
        case Code::full:
        case Code::retry:
        case Code::cancelled:
            return status.detail() != base::Detail::database;
        default:
            return false;
    }
}

bool has_writer(const base::Path& directory) {
    const auto holder = storage::directory::find_lock_holder(directory);
    return holder.ok() && holder->has_value() && (*holder)->process != 0;
}

bool may_write(const Operation& operation) {
    try {
        return operation.may_write();
    } catch (const std::bad_alloc&) {
        return true;
    }
}

}  // namespace

Result<std::unique_ptr<Session>> Session::open(engine::OpenOptions options,
                                               MakeOperation make_operation) {
    GRAPE_TRY(engine::check_before_creating(options));
    // The packages ask for sharing by default, so only a second handle can be refused.
    const bool is_refused = options.shared && !sockets::has_sockets();
    if (is_refused) options.shared = false;
    std::unique_ptr<Session> session(new Session(std::move(options), make_operation));
    if (session->options_.shared) {
        // A client may open the database much later, when its name belongs to another one.
        GRAPE_ASSIGN(session->options_.path,
                     storage::directory::bind_directory(session->options_.path,
                                                        session->options_.create_if_missing));
        GRAPE_ASSIGN(session->key_prefix_, base::random_id());
        GRAPE_ASSIGN(std::optional<Connection> owner, session->find_owner());
        if (owner)
            GRAPE_TRY(storage::directory::check_key(session->options_.path, session->options_.key));
        if (owner) session->keep_connection(*std::move(owner));
        return session;
    }
    Result<std::unique_ptr<engine::Database>> opened = engine::Database::open(session->options_);
    if (is_refused && opened.status().code() == Code::busy && has_writer(session->options_.path)) {
        return Status::make_unsupported(opened.status().message(), ", and ",
                                        sockets::make_socket().status().message());
    }
    GRAPE_ASSIGN(session->database_, std::move(opened));
    session->opened_ = session->database_.get();
    return session;
}

Status Session::run(Operation& operation, Stopper& stopper) {
    if (stopper.can_stop()) GRAPE_TRY(stopper.check());
    if (database() == nullptr) return run_elsewhere(operation, stopper);
    return run_here(operation, {}, stopper.can_stop() ? &stopper : nullptr);
}

Status Session::run_here(Operation& operation, request::WriteOptions options,
                         Stopper* stopper) const {
    const auto progress = [&](uint64_t done, uint64_t total) {
        return (stopper == nullptr || stopper->check().ok()) && operation.report(done, total);
    };
    return LocalRunner(*database(), LocalRunner::Caller::owner, std::move(options), progress,
                       stopper)
        .run(operation);
}

Status Session::run_elsewhere(Operation& operation, Stopper& stopper) {
    GRAPE_TRY(operation.check());
    bool is_unanswered = false;
    const Status status = base::catch_nomem([&] {
        return link_ != nullptr ? run_on_server(operation, stopper, is_unanswered)
                                : run_on_owner(operation, stopper, is_unanswered);
    });
    if (!is_unanswered || status.code() == Code::unknown_outcome || !may_write(operation))
        return status;
    return Status::make_unknown_outcome(
        "the request was sent, but its reply is missing: ",
        status.ok() ? "it failed when it was repeated" : status.message());
}

Status Session::run_on_server(Operation& operation, Stopper& stopper, bool& is_unanswered) {
    std::optional<bool> writes;  // finding it out decodes the request
    const Waiting stop = [&]() -> Status {
        if (stops_reads_ && !writes) writes = may_write(operation);
        if (writes == false) return Status::make_closed("the database is being closed");
        return stopper.check();
    };
    return link_->run(operation, stop, is_unanswered);
}

Status Session::run_on_owner(Operation& operation, Stopper& stopper, bool& is_unanswered) {
    request::WriteOptions options;
    options.durability = options_.durability;
    options.group_delay_ms = options_.group_delay_ms;
    options.idempotency_key = base::cat("shared-", key_prefix_, "-", ++last_key_);
    Status status = run_until_answered(operation, options, stopper, is_unanswered);
    is_unanswered = is_unanswered && !is_certain(status);
    return status;
}

Status Session::run_until_answered(Operation& operation, const request::WriteOptions& options,
                                   Stopper& stopper, bool& is_unanswered) {
    std::optional<bool> known;  // finding it out decodes the request
    const auto writes = [&] { return known ? *known : known.emplace(may_write(operation)); };
    // Only the answer tells whether an earlier attempt has written.
    const auto can_stop = [&] { return !is_unanswered || !writes(); };
    const Waiting stop = [&]() -> Status {
        if (stops_reads_ && !writes()) return Status::make_closed("the database is being closed");
        return can_stop() ? stopper.check() : Status();
    };
    while (true) {
        GRAPE_ASSIGN(std::optional<Connection> owner, find_owner(stop));
        if (!owner) return run_here(operation, options, can_stop() ? &stopper : nullptr);
        const Status status =
            base::catch_nomem([&] { return owner->run(operation, options, stop); });
        if (owner->is_unanswered()) is_unanswered = true;
        if (status.code() == Code::closed) {
            if (is_unanswered && !operation.can_repeat())
                return Status::make_unknown_outcome("the process that had the database has ended");
            GRAPE_TRY(stop());
            continue;
        }
        if (owner->usable()) keep_connection(*std::move(owner));
        return status;
    }
}

Result<std::optional<Connection>> Session::find_owner(const Waiting& stop) {
    if (std::optional<Connection> idle = take_connection()) return idle;
    // After a crash during a very large write, opening the database can take some seconds.
    constexpr uint64_t kOpeningMsMax = 30'000;
    const base::Clock& clock = base::Clock::system();
    uint64_t begin_us = clock.monotonic_us();
    uint32_t wait_ms = 1;
    while (database() == nullptr) {
        if (stop) GRAPE_TRY(stop());
        Result<Connection> connected = Connection::open(options_.path);
        if (connected.ok()) return std::optional<Connection>(std::move(connected).value());
        const Code code = connected.status().code();
        if (code != Code::cancelled && code != Code::closed) return connected.status();
        GRAPE_TRY(try_to_open());
        // A process that is closing the database finishes running operations first.
        if (code == Code::cancelled) begin_us = clock.monotonic_us();
        if (clock.monotonic_us() - begin_us > kOpeningMsMax * 1000) {
            return Status::make_busy(
                options_.path, ": in use by another process, which does not ",
                "answer; it may still be opening the database, or be on another machine");
        }
        const MutexLock lock(mutex_);
        if (database() == nullptr) changed_.wait_for(mutex_, std::chrono::milliseconds(wait_ms));
        wait_ms = std::min(2 * wait_ms, 50u);
    }
    return std::optional<Connection>();
}

Status Session::try_to_open() {
    const MutexLock lock(mutex_);
    if (database() != nullptr) return {};
    Result<std::unique_ptr<engine::Database>> opened = engine::Database::open(options_);
    if (opened.status().code() == Code::busy) {
        // Version 0.1 has the database open, and cannot share it.
        if (opened.status().detail() == base::Detail::database) return opened.status();
        const auto found = storage::directory::find_lock_holder(options_.path);
        const storage::directory::LockHolder holder =
            found.ok() ? found->value_or(storage::directory::LockHolder())
                       : storage::directory::LockHolder();
        if (holder.is_read_only_handle) return opened.status();
        // Without a process id, the directory is locked only for a moment.
        return holder.process != 0 && !holder.shares ? opened.status() : Status();
    }
    if (!opened.ok()) return opened.status();
    auto server = std::make_unique<Server>(**opened, make_operation_);
    const Status started = server->start(options_.path);
    if (!started.ok()) {
        if (started.code() != Code::unsupported) return started;
        base::log(options_.logger, base::LogLevel::warning,
                  "cannot share the database with other processes: " + started.message());
        server.reset();
        opened->reset();
        engine::OpenOptions alone = options_;  // the lock says that the database is not shared
        alone.shared = false;
        GRAPE_ASSIGN(opened, engine::Database::open(alone));
    }
    database_ = std::move(*opened);
    server_ = std::move(server);
    opened_ = database_.get();
    if (stops_reads_) database_->stop_reads();
    idle_.clear();
    changed_.notify_all();
    return {};
}

std::optional<Connection> Session::take_connection() {
    const MutexLock lock(mutex_);
    if (idle_.empty()) return std::nullopt;
    std::optional<Connection> taken(std::move(idle_.back()));
    idle_.pop_back();
    return taken;
}

void Session::keep_connection(Connection connection) {
    constexpr size_t kIdleMax = 8;
    const MutexLock lock(mutex_);
    if (idle_.size() < kIdleMax) idle_.push_back(std::move(connection));
}

void Session::stop_reads() {
    stops_reads_ = true;
    // If a call opens the database now, it sees the flag.
    if (opened_ == nullptr) return;
    if (server_ != nullptr) server_->refuse_clients();
    database_->stop_reads();
}

Status Session::close() {
    if (server_ != nullptr) server_->stop();
    if (database_ != nullptr) return database_->close();
    return {};
}

}  // namespace grape::capi::shared
