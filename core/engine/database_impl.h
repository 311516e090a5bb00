// DatabaseImpl: the implementation of Database. Opens the storage, connects the commit queue with
// background work, and dispatches requests.
//
// Invariant: the directory stays locked until everything else is closed.
//
// Threads: as for Database (database.h).
#pragma once

#include <atomic>

#include "core/engine/archive/opening.h"
#include "core/engine/archive/reader.h"
#include "core/engine/commit/sync_timer.h"
#include "core/engine/database.h"
#include "core/engine/maintenance/automatic_fields.h"
#include "core/engine/maintenance/background.h"
#include "core/engine/maintenance/expiry.h"
#include "core/engine/maintenance/graph_worker.h"
#include "core/engine/read/read_view.h"
#include "core/engine/recovery/recovery.h"
#include "core/engine/strict/strict_mode.h"
#include "core/engine/transaction/transaction_table.h"
#include "core/engine/write/write_points.h"
#include "core/index/stop_token.h"
#include "storage/directory/directory_lock.h"
#include "storage/stores/leveldb_store.h"

namespace grape::engine {

namespace salvage {
class Salvage;
}

CallKind call_kind(const request::Request& request);
// The point writes of a request, whether it is a batch or not.
std::vector<write::OperationRef> point_operations(const request::RequestBody& body);

class DatabaseImpl {
  public:
    // With a `view`, its state takes the place of the directory.
    static base::Result<std::unique_ptr<DatabaseImpl>> open(const OpenOptions& options,
                                                            archive::View* view = nullptr);
    // Creates and closes a database with what `source` can read.
    static base::Status fill_from(salvage::Salvage& source, const OpenOptions& options);
    ~DatabaseImpl();

    base::Result<reply::Reply> execute(const request::Request& request,
                                       index::StopSource::Reasons reasons = {});
    void stop_reads() { stops_reads_ = true; }
    base::Status wait_for_requests(uint64_t timeout_ms);
    base::Result<Health> health();
    base::Status release_memory();
    base::MemoryHold hold_memory() const;
    base::Status back_up(const backup::BackupOptions& options);
    base::Status restore_collection(DatabaseImpl& source, const RestoreOptions& options);
    base::Result<uint64_t> last_commit();
    request::Bm25Texts bm25_texts(std::string_view collection, const std::string& vector);
    void warn_once(const std::string& message);
    request::ShardKeysPtr shard_keys(std::string_view collection);
    base::Result<uint64_t> keep_commit();
    void release_commit(uint64_t commit);
    base::Status commit_nothing();
    base::Result<reply::WriteReply> write_version(const request::Request& batch,
                                                  uint64_t previous_hash);
    base::Status sync();
    base::Status check_allowed(const request::Request& request);
    base::Result<request::FilterPtr> find_expired(const std::string& collection, size_t points_max);
    base::Status close();
    // Whether this is a child process, forked after the database was opened. Threads and locks
    // belong to the parent then, so the child must not use the database.
    bool forked() const;
    // These three are for the states of an archive. 0 stands for any transaction.
    base::Status load_like(const DatabaseImpl& other) const;
    bool has_transactions(uint64_t id = 0);
    void forget_observer() { is_observed_ = false; }
    // For a write that cannot be applied. If an earlier write had the same idempotency key, returns
    // the reply to that write, otherwise `refused`.
    base::Result<reply::WriteReply> repeat_or_refuse(const base::Status& refused,
                                                     const request::WriteOptions& options,
                                                     index::StopToken stop);

  private:
    explicit DatabaseImpl(const OpenOptions& options);
    base::Status plan_memory(storage::stores::StoreOptions& store);
    base::Status open_stores(archive::View* view);
    base::Status open_files(const storage::stores::StoreOptions& store);
    base::Status open_directory(storage::stores::StoreOptions& store);
    base::Status start();
    base::Status warm_up() const;
    void enter(State state);
    void finish_deletions();
    void destroy_deleted_keys(storage::Sync sync = storage::Sync::yes);
    base::Status check_opener() const;

    base::Result<reply::ReplyBody> run_if_allowed(const request::Request& request,
                                                  index::StopToken stop);
    base::Result<reply::ReplyBody> run_with_far_files(const request::Request& request,
                                                      index::StopToken stop);
    base::Result<reply::ReplyBody> dispatch(const request::Request& request, index::StopToken stop);
    base::Result<reply::ReplyBody> read(const read::ReadView& view,
                                        const request::RequestBody& body);
    base::Result<reply::ReplyBody> read_current(const request::Request& request,
                                                index::StopToken stop);
    base::Result<reply::ReplyBody> transact(const request::Request& request, index::StopToken stop);
    base::Result<reply::ReplyBody> read_in(transaction::Transaction& transaction,
                                           const request::Request& request, index::StopToken stop);
    base::Result<reply::WriteReply> commit_transaction(const request::Request& request,
                                                       index::StopToken stop);
    base::Result<reply::WriteReply> commit_taken(transaction::Transaction& transaction,
                                                 const request::WriteOptions& options,
                                                 index::StopToken stop);
    // The operations of a request, their collections, and estimates of the bytes that they write.
    struct CheckedPoints {
        std::vector<write::OperationRef> operations;
        std::vector<std::shared_ptr<const snapshot::Collection>> collections;
        write::WrittenBytes bytes;
    };
    commit::WriteOrigin origin_of(const request::Request& request) const;
    base::Result<CheckedPoints> check_points(const request::Request& request) const;
    // `prepare` may be empty, and runs before the operations.
    base::Result<reply::WriteReply> write_points(
        const request::Request& request, index::StopToken stop,
        const std::function<base::Status(commit::StagedCommit&)>& prepare = {});
    base::Result<reply::WriteReply> write_catalogue(const request::Request& request,
                                                    index::StopToken stop = {});
    base::Result<reply::WriteReply> write_field_index(const request::RequestBody& body,
                                                      const request::WriteOptions& options,
                                                      index::StopToken stop);
    base::Result<reply::WriteReply> write_vector_name(const request::RequestBody& body,
                                                      const request::WriteOptions& options,
                                                      index::StopToken stop);
    base::Result<reply::WriteReply> confirm_collection(const request::CreateCollection& wanted);
    // Checks the stored points for the `ttl_field` of an UpdateCollection, without a commit.
    base::Status check_update(const request::Request& request);
    base::Status load_shard(const std::string& collection) const;
    void note_changed_settings(const std::string& collection);
    void note_graphs(uint32_t collection, const snapshot::ShardState& shard);
    void note_reads(const snapshot::Snapshot& snapshot, const request::RequestBody& body,
                    const reply::ReplyBody& reply);
    base::Status cover_index(const std::string& collection, index::StopToken stop);
    base::Status delete_expired(const request::DeletePoints& points, const std::string& ttl_field);
    base::Status maintain(request::PauseBackground, index::StopToken stop);
    base::Status maintain(request::ResumeBackground, index::StopToken stop);
    base::Status maintain(request::Flush, index::StopToken stop);
    base::Status maintain(const request::Optimize& request, index::StopToken stop);
    base::Status maintain(request::EraseDeleted, index::StopToken stop);
    // `points`: the memory for changed points; absent for catalogue changes.
    base::Result<reply::WriteReply> commit(commit::Change& change,
                                           const request::WriteOptions& options,
                                           std::optional<write::WrittenBytes> points = {});
    // An in-memory database counts everything it holds towards the memory budget: it cannot flush,
    // so only deletions free memory.
    bool counts_all() const { return options_.memory_bytes_max != 0 && options_.path.empty(); }
    base::Status check_archived(index::StopToken stop);
    base::Status check_memory(uint64_t bytes) const;
    base::Status load(std::optional<uint32_t> only) const;
    base::Status optimize(const std::string& collection, index::StopToken stop = {});
    base::Status build_indexes(std::optional<uint32_t> only, index::StopToken stop);
    // Returns Code::busy if `are_gone` does not become true in time.
    base::Status wait_for_readers(index::StopToken stop,
                                  const std::function<base::Result<bool>()>& are_gone);
    base::Status fill_and_replace(DatabaseImpl& source, const RestoreOptions& options);
    base::Status copy_points(DatabaseImpl& source, const RestoreOptions& options);
    base::Result<reply::WriteReply> copy_collection(const request::Request& request,
                                                    index::StopToken stop);
    base::Result<reply::WriteReply> fill_copy(const request::Request& request,
                                              const snapshot::CollectionState& source,
                                              uint32_t number, index::StopToken stop);
    base::Status delete_staging();

    const OpenOptions options_;
    const int opener_;                                         // process id
    std::unique_ptr<storage::directory::DirectoryLock> lock_;  // released last
    snapshot::Services services_;
    std::unique_ptr<archive::Archiver> archiver_;         // null: there is no archive
    std::unique_ptr<archive::Binding> binding_;           // may be set instead
    std::shared_ptr<storage::archive::Fetcher> fetcher_;  // null: no file is far
    std::unique_ptr<commit::CommitQueue> commit_queue_;
    std::unique_ptr<maintenance::GarbageCollector> garbage_collector_;
    std::unique_ptr<maintenance::Background> background_;
    std::unique_ptr<maintenance::GraphWorker> graphs_;
    std::unique_ptr<maintenance::AutomaticFields> automatic_fields_;  // null: disabled
    std::unique_ptr<maintenance::Expiry> expiry_;
    std::unique_ptr<commit::SyncTimer> timer_;
    std::unique_ptr<transaction::TransactionTable> transactions_;
    strict::RateLimits rate_limits_;

    maintenance::WorkLock copy_lock_;  // no copy may link files that `erase_deleted` replaces
    std::atomic<uint32_t> unfinished_copy_{UINT32_MAX};  // its collection is in no snapshot yet
    std::atomic<bool> is_restoring_{false}, is_observed_{true};
    base::Mutex kept_mutex_;
    std::vector<std::shared_ptr<const snapshot::Snapshot>> kept_ GRAPE_GUARDED_BY(kept_mutex_);
    base::Mutex warned_mutex_;
    std::vector<std::string> warned_ GRAPE_GUARDED_BY(warned_mutex_);
    std::atomic<bool> stops_reads_{false};  // set when the database is being closed
    std::atomic<State> state_{};
    RunningCalls calls_;
};

}  // namespace grape::engine
