// Operation: one call of grape.h on a database, with its arguments and results. It runs in the
// process that has the database open, which may be another one than that of the caller.
// Runner: what an operation needs of that process. A server's runner checks the client's rights.
// Not thread-safe: both belong to one call.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "capi/shared/wire.h"
#include "core/base/result.h"
#include "core/embed/documents.h"
#include "core/engine/database.h"
#include "core/rest/rest.h"

namespace grape::capi::shared {

class Operation;

class Runner {
  public:
    using RunRequest = std::function<base::Result<reply::Reply>(request::Request&&)>;

    virtual ~Runner() = default;
    Runner(const Runner&) = delete;
    Runner& operator=(const Runner&) = delete;

    // Runs the operation. If memory runs out after a write was committed, returns
    // Code::unknown_outcome.
    base::Status run(Operation& operation);
    bool has_written() const { return writes_ != 0; }
    // Whether a read ended early because the database is being closed.
    bool was_stopped() const { return was_stopped_; }

    // The rest is for operations. Most of it is as in engine::Database.
    base::Result<reply::Reply> execute(request::Request& request);
    virtual base::MemoryHold hold_memory() const = 0;
    // Whether execute() itself turns these texts into vectors.
    virtual bool computes(const embed::Documents& documents) const = 0;
    virtual base::Result<request::Bm25Texts> bm25_texts(const std::string& collection,
                                                        const std::string& vector) = 0;
    virtual void warn_once(const std::string& message) = 0;
    // Passes the requests of the route to `run`, which must end in execute().
    virtual rest::HttpReply respond(const rest::HttpRequest& request, const RunRequest& run) = 0;
    virtual base::Result<engine::Health> health() = 0;
    virtual base::Status back_up(engine::backup::BackupOptions options, bool with_progress) = 0;
    // A server's clients must not make it open files or addresses.
    virtual base::Status restore_collection(const engine::OpenOptions& /*source*/,
                                            engine::RestoreOptions) {
        return base::Status::make_unsupported("a server restores collections only from snapshots");
    }

  protected:
    base::Status check_interrupt() const {
        return interrupt_ == nullptr ? base::Status() : interrupt_->check();
    }
    // `defaults` apply to writes that do not set these options themselves. `interrupt` may be null.
    Runner(request::WriteOptions defaults, index::Interrupt* interrupt)
        : defaults_(std::move(defaults)), interrupt_(interrupt) {}

  private:
    virtual base::Result<reply::Reply> execute_as_is(request::Request& request,
                                                     index::Interrupt* interrupt) = 0;

    const request::WriteOptions defaults_;
    index::Interrupt* const interrupt_;
    base::Status interruption_;
    uint32_t writes_ = 0;
    bool was_stopped_ = false;
};

class Operation {
  public:
    virtual ~Operation() = default;
    virtual uint32_t number() const = 0;  // identifies the type in messages
    // For the path of a call to a server (capi/remote/protocol.h). It is a constant.
    virtual base::Result<std::string_view> name() const = 0;
    // For the limits of a server, after read_arguments(): the arguments that are parsed as JSON,
    // and the points that run() decodes. Without a number, run() reserves its memory itself.
    virtual std::string_view json() const = 0;
    virtual std::optional<uint64_t> points() const = 0;
    // Returns an error if the arguments cannot be sent, for example because a pointer is NULL.
    virtual base::Status check() const = 0;
    virtual bool may_write() const = 0;
    // Whether the caller can leave it running, because that has no visible effect.
    virtual bool can_be_left() const = 0;
    // Whether it may be sent again after an attempt with an unknown outcome.
    virtual bool can_repeat() const = 0;
    virtual base::Status run(Runner& runner) = 0;
    virtual bool has_progress() const = 0;                   // then it is stopped through report()
    virtual bool report(uint64_t done, uint64_t total) = 0;  // passes the progress to the caller

    virtual void write_arguments(Writer& out) = 0;
    virtual void read_arguments(Reader& in) = 0;
    virtual void write_results(Writer& out) = 0;
    virtual void read_results(Reader& in) = 0;
};

// Creates an operation without arguments. Returns null if there is no such type.
using MakeOperation = std::unique_ptr<Operation> (*)(uint32_t number);

}  // namespace grape::capi::shared
