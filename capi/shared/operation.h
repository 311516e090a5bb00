// Operation: one call of grape.h on a database, with its arguments and results. It runs in the
// process that has the database open, which may be another one than that of the caller.
// Runner: runs the requests of an operation on the open database.
// Not thread-safe: both belong to one call.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "capi/shared/wire.h"
#include "core/base/result.h"
#include "core/engine/database.h"

namespace grape::capi::shared {

class Operation;

class Runner {
  public:
    // Receives the progress of a backup. Returns false to cancel it.
    using Progress = std::function<bool(uint64_t done, uint64_t total)>;

    // `defaults` apply to writes that do not set these options themselves. `interrupt` may be null.
    Runner(engine::Database& database, request::WriteOptions defaults, Progress progress,
           index::Interrupt* interrupt = nullptr)
        : database_(database),
          defaults_(std::move(defaults)),
          progress_(std::move(progress)),
          interrupt_(interrupt) {}

    // Runs the operation. If memory runs out after a write was committed, returns
    // Code::unknown_outcome.
    base::Status run(Operation& operation);
    // For operations: runs one request.
    base::Result<reply::Reply> execute(request::Request& request);

    engine::Database& database() const { return database_; }
    const Progress& progress() const { return progress_; }
    bool has_written() const { return has_written_; }
    // Whether a read ended early because the database is being closed.
    bool was_stopped() const { return was_stopped_; }

  private:
    engine::Database& database_;
    const request::WriteOptions defaults_;
    const Progress progress_;
    index::Interrupt* const interrupt_;
    base::Status interruption_;
    bool has_written_ = false;
    bool was_stopped_ = false;
};

class Operation {
  public:
    virtual ~Operation() = default;
    virtual uint32_t number() const = 0;  // identifies the type in messages
    // Returns an error if the arguments cannot be sent, for example because a pointer is NULL.
    virtual base::Status check() const = 0;
    virtual bool may_write() const = 0;
    // Whether the caller can leave it running, because that has no visible effect.
    virtual bool can_be_left() const = 0;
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
