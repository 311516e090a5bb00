// Background: flushes, compacts, collects garbage, reuses rows and trims commit records, in small
// units of work on one background thread.
//
// Invariant: at most one unit runs at a time (`work_mutex_`). Flush and optimize requests, and
// close(), run the same units on their own threads.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <optional>
#include <set>

#include "core/base/thread.h"
#include "core/engine/maintenance/compaction.h"
#include "core/engine/maintenance/garbage_collector.h"
#include "core/engine/maintenance/store_compaction.h"
#include "core/engine/maintenance/work_lock.h"
#include "core/engine/payloads/payload_upkeep.h"

namespace grape::engine::maintenance {

struct BackgroundCounts {
    std::atomic<uint64_t> flushes_started{0}, flushes_done{0};
    std::atomic<uint64_t> compactions_started{0}, compactions_done{0};
    std::atomic<uint64_t> vectors_flushed{0}, vectors_compacted{0};
    std::atomic<uint64_t> failures{0};
};

// Gives the newest vectors codes, if they are searched next to an index. Any thread may call it.
void encode_new_vectors(const snapshot::ShardState& shard);

class Background final : public commit::CommitObserver {
  public:
    Background(snapshot::Services& services, commit::CommitQueue& commit_queue,
               GarbageCollector& garbage_collector)
        : services_(services), commit_queue_(commit_queue), garbage_collector_(garbage_collector) {}

    // With `ends_when_idle`, the thread exists only while there is work, and a moment longer.
    base::Status start(bool ends_when_idle = false);
    void stop();
    void on_published(const commit::StagedCommit& staged) noexcept override GRAPE_EXCLUDES(mutex_);
    // Schedules a check of whether the collection needs a flush or a compaction.
    void note(uint32_t collection) GRAPE_EXCLUDES(mutex_);
    void note_all() GRAPE_EXCLUDES(mutex_);
    // Call this after work that is no commit, so that the thread frees what it has replaced.
    void note_replaced_files() GRAPE_EXCLUDES(mutex_);
    // Called with the size of the vectors in bytes before a commit that upserts points or changes
    // vectors. Waits while flushing or garbage collection is far behind. Vectors of a collection
    // whose flush failed do not count, because they cannot be flushed now. With a memory budget,
    // returns Code::nomem if there is no room while background work is paused. Each successful
    // admit() must be followed by one leave(), after the commit.
    base::Status admit(uint64_t bytes, index::StopToken stop = {}) GRAPE_EXCLUDES(mutex_);
    void leave(uint64_t bytes) GRAPE_EXCLUDES(mutex_);

    // Waits until the background thread has finished its current unit. It starts no other before
    // resume(). Flush and optimize requests still work.
    void pause() GRAPE_EXCLUDES(mutex_);
    void resume() GRAPE_EXCLUDES(mutex_);
    bool paused() const GRAPE_EXCLUDES(mutex_);

    // Flushes every collection that has enough unflushed data for a file, or vectors in the vector
    // log. With `everything`, also rewrites the files that contain deleted data, and compacts and
    // collects garbage until nothing is left to do. `only`: flushes and compacts this collection
    // alone.
    base::Status drain(bool everything, std::optional<uint32_t> only = {},
                       index::StopToken stop = {});
    // Removes deleted keys from the files of the store, or those of one collection.
    base::Status compact_store(std::optional<uint32_t> only, index::StopToken stop);
    // Completes payload indexes that do not contain the collection's older points yet.
    base::Status cover_fields(const std::string& collection, index::StopToken stop);
    // Flushes the collection, however small it is.
    base::Status flush_collection(uint32_t collection);
    // While this is locked, no unit of work runs.
    WorkLock& work_mutex() GRAPE_RETURN_CAPABILITY(work_mutex_) { return work_mutex_; }
    // Sets a function that the background thread calls before each unit, without holding
    // `work_mutex_`. It returns false if it had nothing to do. Must be called before start().
    void set_extra_work(std::function<bool()> work) { extra_work_ = std::move(work); }
    const BackgroundCounts& counts() const { return counts_; }
    std::string last_error() const GRAPE_EXCLUDES(mutex_);
    // Whether background work has failed in the last two minutes.
    bool is_failing() const;
    // Logs a failure, and keeps it for the two functions above.
    void note_failure(const base::Status& failure) GRAPE_EXCLUDES(mutex_);

  private:
    void loop();
    void wake() GRAPE_REQUIRES(mutex_);
    std::chrono::milliseconds step() GRAPE_EXCLUDES(mutex_);
    bool work() GRAPE_REQUIRES(mutex_);
    std::chrono::seconds sleep_time(bool rest) const GRAPE_REQUIRES(mutex_);
    base::Result<bool> unit() GRAPE_REQUIRES(work_mutex_);
    bool has_timed_work() const;
    void trim_after_deletions();
    base::Status wait_a_moment(index::StopToken stop) GRAPE_REQUIRES(mutex_);
    bool compact_any();
    bool compact_one();
    base::Result<bool> collect_garbage() GRAPE_REQUIRES(work_mutex_);
    void drain_collection(uint32_t number, bool merge, index::StopToken stop);
    base::Status drain_rest(uint64_t commit, index::StopToken stop);
    base::Result<bool> sweep() GRAPE_REQUIRES(work_mutex_);
    bool flush_changed_fields() GRAPE_REQUIRES(work_mutex_);
    bool free_log(uint64_t files_max);
    base::Result<bool> return_space() GRAPE_REQUIRES(work_mutex_);
    base::Result<bool> is_log_mostly_unused() const;
    base::Status rewrite_deleted(uint32_t number, index::StopToken stop);
    base::Status settle_payloads(uint32_t number, index::StopToken stop);
    // A failure sets the collection aside.
    base::Status compact(const CompactionPlan& plan);
    base::Result<uint64_t> try_compact(const CompactionPlan& plan);
    base::Result<bool> trim_records();
    bool is_full(uint64_t bytes) const GRAPE_REQUIRES(mutex_);
    bool writer_must_flush(uint64_t bytes) GRAPE_EXCLUDES(mutex_);
    uint64_t garbage_rows_max() const;
    bool garbage_is_behind() const;
    void note_rows();
    uint64_t relief_limit() const GRAPE_EXCLUDES(mutex_);
    bool relieve();
    std::optional<uint32_t> recount_unflushed();
    void set_aside(uint32_t collection, const base::Status& failure) GRAPE_EXCLUDES(mutex_);
    bool rests(uint32_t collection) const GRAPE_EXCLUDES(mutex_);
    void end_rests() GRAPE_EXCLUDES(mutex_);

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    GarbageCollector& garbage_collector_;
    BackgroundCounts counts_;
    std::function<bool()> extra_work_;
    base::Thread thread_;
    storage::HeapTrimmer trimmer_;
    // Since the heap was last trimmed. A collection counts as many.
    std::atomic<uint64_t> deleted_rows_{0};
    std::atomic<bool> has_new_commit_{false};  // since the database was last idle
    std::atomic<bool> has_timed_work_{true};
    base::Mutex admission_mutex_;    // locked before work_mutex_
    WorkLock work_mutex_;            // locked before mutex_
    std::atomic<uint64_t> rows_{0};  // in loaded shards; updated while there is much garbage
    std::atomic<bool> garbage_is_needed_{false};  // old snapshots still use the garbage
    std::atomic<uint64_t> failing_until_us_{0};
    std::string sweep_cursor_ GRAPE_GUARDED_BY(work_mutex_);
    uint64_t next_sweep_ GRAPE_GUARDED_BY(work_mutex_) = 0;
    StoreCompaction store_compaction_ GRAPE_GUARDED_BY(work_mutex_){services_};
    payloads::PayloadUpkeep payload_upkeep_{services_, commit_queue_};  // needs work_mutex_
    // The last commit, and when the background thread first saw it.
    uint64_t seen_commit_ GRAPE_GUARDED_BY(work_mutex_) = UINT64_MAX;
    uint64_t seen_commit_us_ GRAPE_GUARDED_BY(work_mutex_) = 0;
    uint64_t next_field_flush_us_ GRAPE_GUARDED_BY(work_mutex_) = 0;
    uint64_t next_removals_us_ GRAPE_GUARDED_BY(work_mutex_) = 0;
    std::atomic<bool> awaits_idle_{true};  // some work is done only when commits pause

    mutable base::Mutex mutex_;
    base::Condition wake_, changed_;
    std::set<uint32_t> dirty_ GRAPE_GUARDED_BY(mutex_);  // collections to check
    bool all_dirty_ GRAPE_GUARDED_BY(mutex_) = false;    // check all: dirty_ is incomplete
    bool threaded_ GRAPE_GUARDED_BY(mutex_) = false;
    bool ends_when_idle_ GRAPE_GUARDED_BY(mutex_) = false;
    bool has_ended_ GRAPE_GUARDED_BY(mutex_) = false;
    bool stopping_ GRAPE_GUARDED_BY(mutex_) = false;
    bool running_ GRAPE_GUARDED_BY(mutex_) = false;  // the thread is in a unit of work
    bool paused_ GRAPE_GUARDED_BY(mutex_) = false;
    bool woken_ GRAPE_GUARDED_BY(mutex_) = false;
    // Vectors of admitted commits, in bytes, that `unflushed_bytes` may not include yet.
    uint64_t admitted_bytes_ GRAPE_GUARDED_BY(mutex_) = 0;
    uint64_t wanted_bytes_ GRAPE_GUARDED_BY(mutex_) = 0;  // needed by the waiting commit
    struct Rest {
        uint64_t until_us = 0;
        base::Status why;
    };
    std::map<uint32_t, Rest> set_aside_ GRAPE_GUARDED_BY(mutex_);  // by collection, after a failure
    base::Status last_failure_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::engine::maintenance
