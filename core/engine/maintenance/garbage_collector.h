// GarbageCollector: deletes what no snapshot can reach: replaced keys of points and vectors,
// deleted points and deleted collections. Also deletes commit records that recovery no longer
// needs.
//
// Each durable commit queues what it replaced or deleted; opening a database restores the queue
// from the commit records. An item is processed once no snapshot older than its commit is in use.
// The keys to delete are found outside the commit queue, but deleted inside it, in slices, because
// writers change the rows of an id there.
//
// Threads: the on_...() functions are called by the leader of the commit queue, step() and trim()
// by one thread at a time. All others are thread-safe.
#pragma once

#include <algorithm>
#include <atomic>
#include <list>
#include <map>
#include <vector>

#include "core/base/mutex.h"
#include "core/engine/commit/commit_queue.h"
#include "core/engine/commit/garbage.h"

namespace grape::engine::maintenance {

class GarbageCollector final : public commit::CommitObserver {
  public:
    GarbageCollector(snapshot::Services& services, commit::CommitQueue& commit_queue)
        : services_(services), commit_queue_(commit_queue) {}

    void add(commit::Garbage item) GRAPE_EXCLUDES(mutex_);
    // Garbage is queued before readers see the commit, so that waiting_rows() includes every row
    // that a snapshot shows as deleted.
    void on_staged(const commit::StagedCommit& staged) override;
    void on_written(const commit::StagedCommit& staged) noexcept override GRAPE_EXCLUDES(mutex_);
    // Processes one slice of the garbage of commits up to `commit`. Returns false if nothing can be
    // deleted now.
    base::Result<bool> step(uint64_t commit = UINT64_MAX) GRAPE_EXCLUDES(mutex_);
    bool pending() const GRAPE_EXCLUDES(mutex_);
    // Whether some garbage stays until the database is opened again.
    bool has_failed() const GRAPE_EXCLUDES(mutex_);
    // The deleted rows of the shard that still have keys in the store. They must not be reused yet.
    std::vector<uint32_t> waiting_rows(storage::ShardKey shard) const GRAPE_EXCLUDES(mutex_);
    uint64_t rows_collected() const { return rows_collected_; }
    // Number of rows that wait for garbage collection, without those queued when the database was
    // opened.
    uint64_t rows_waiting() const { return std::min<uint64_t>(rows_waiting_, rows_superseded_); }

    // Called at open with the oldest commit that has a record, and the number of rows in all
    // records.
    void set_records(uint64_t first, uint64_t rows) GRAPE_EXCLUDES(mutex_);
    uint64_t first_record() const GRAPE_EXCLUDES(mutex_);
    // Number of changed rows that the commit records list. Records that the last complete trim()
    // had to keep do not count.
    uint64_t recorded_rows() const { return recorded_rows_; }
    // Deletes records of commits before `floor` whose garbage was collected. Returns false if there
    // are none.
    base::Result<bool> trim(uint64_t floor) GRAPE_EXCLUDES(mutex_);

  private:
    base::Result<bool> collect_slice(commit::Garbage& item);
    base::Result<bool> delete_slice(const commit::Garbage& item);
    base::Status delete_files(const commit::Garbage& item);
    base::Status delete_files_ahead();
    base::Status drop_logs(const commit::Garbage& item);

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    bool is_short_ = false;  // the first item has met a shortage; only step() uses this
    mutable base::Mutex mutex_;
    std::list<commit::Garbage> staged_;  // leader only: of commits that are not durable yet
    std::list<commit::Garbage> queue_ GRAPE_GUARDED_BY(mutex_);
    std::list<commit::Garbage> failed_ GRAPE_GUARDED_BY(mutex_);
    uint64_t first_record_ GRAPE_GUARDED_BY(mutex_) = 1;
    std::atomic<uint64_t> rows_collected_{0}, rows_waiting_{0}, rows_superseded_{0};
    std::atomic<uint64_t> recorded_rows_{0};
};

}  // namespace grape::engine::maintenance
