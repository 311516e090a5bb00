// Session: the access of one handle to its database. If the handle shares the database, another
// process may have it open. Then the session sends its operations there, and opens the database
// itself when that process has ended. With a link, it sends them to a server.
//
// Invariants: once a session has opened the database, it keeps it open until close(). An operation
// that was interrupted is repeated with the same idempotency key, so that a write is applied once.
// Thread-safe. close() is called by one thread, after all other calls have returned.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "capi/shared/connection.h"
#include "capi/shared/link.h"
#include "capi/shared/operation.h"
#include "capi/shared/server.h"
#include "capi/shared/stopper.h"
#include "core/base/mutex.h"

namespace grape::capi::shared {

class Session {
  public:
    // Opens the database, or connects to the process that has it open if `options.shared` is set.
    // `make_operation` may be null otherwise.
    static base::Result<std::unique_ptr<Session>> open(engine::OpenOptions options,
                                                       MakeOperation make_operation);
    explicit Session(std::unique_ptr<Link> link) : link_(std::move(link)) {}
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;

    base::Status run(Operation& operation, Stopper& stopper);
    // For a later opening. Call it before other threads use the session.
    void inherit_archive(const std::string& address) { options_.archive = address; }
    // Null unless the database is on a server.
    Link* link() const { return link_.get(); }
    // The database, or null while another process has it open.
    engine::Database* database() const { return opened_.load(std::memory_order_acquire); }
    // Ends running reads, so that close() does not wait for them, and accepts no more operations of
    // other processes. Returns at once. Other calls may still be running.
    void stop_reads();
    bool stops_reads() const { return stops_reads_; }
    base::Status close();

  private:
    Session(engine::OpenOptions options, MakeOperation make_operation)
        : options_(std::move(options)), make_operation_(make_operation) {}
    base::Status run_here(Operation& operation, request::WriteOptions options,
                          Stopper* stopper) const;
    base::Status run_elsewhere(Operation& operation, Stopper& stopper) GRAPE_EXCLUDES(mutex_);
    // These two set `is_unanswered` if they fail although an attempt may have been run.
    base::Status run_on_server(Operation& operation, Stopper& stopper, bool& is_unanswered);
    base::Status run_on_owner(Operation& operation, Stopper& stopper, bool& is_unanswered)
        GRAPE_EXCLUDES(mutex_);
    // Sets `is_unanswered` if an earlier attempt may have been run.
    base::Status run_until_answered(Operation& operation, const request::WriteOptions& options,
                                    Stopper& stopper, bool& is_unanswered) GRAPE_EXCLUDES(mutex_);
    // Returns a connection to the process that has the database open, or nothing if this session
    // has opened it. Waits while ownership changes.
    base::Result<std::optional<Connection>> find_owner(const Waiting& stop = {})
        GRAPE_EXCLUDES(mutex_);
    // Opens the database, unless another process has it open and shares it.
    base::Status try_to_open() GRAPE_EXCLUDES(mutex_);
    std::optional<Connection> take_connection() GRAPE_EXCLUDES(mutex_);
    void keep_connection(Connection connection) GRAPE_EXCLUDES(mutex_);

    engine::OpenOptions options_;
    const MakeOperation make_operation_ = nullptr;
    const std::unique_ptr<Link> link_;
    uint64_t key_prefix_ = 0;
    std::atomic<uint64_t> last_key_{0};
    std::atomic<engine::Database*> opened_{nullptr};
    std::atomic<bool> stops_reads_{false};
    std::unique_ptr<engine::Database> database_;
    std::unique_ptr<Server> server_;  // destroyed before the database
    base::Mutex mutex_;               // held while the database is opened
    base::Condition changed_;
    std::vector<Connection> idle_ GRAPE_GUARDED_BY(mutex_);  // connections without an operation
};

}  // namespace grape::capi::shared
