// GraphWorker: builds the indexes of vectors in the background, one at a time, on a thread of its
// own, so that flushes do not wait for a build. The thread starts when the first graph is due.
//
// Thread-safe. Lock order: `build_mutex_` (held during a build), then Background::work_mutex(). No
// other lock is taken while `mutex_` is held.
#pragma once

#include <map>
#include <optional>

#include "core/base/thread.h"
#include "core/engine/maintenance/background.h"
#include "core/engine/maintenance/build_delay.h"
#include "core/engine/maintenance/index_host.h"
#include "core/engine/maintenance/unused_indexes.h"

namespace grape::engine::maintenance {

class GraphWorker final : public commit::CommitObserver {
  public:
    GraphWorker(snapshot::Services& services, commit::CommitQueue& commit_queue,
                Background& background)
        : services_(services),
          commit_queue_(commit_queue),
          background_(background),
          delay_(services) {}

    // Allows background builds.
    void start() GRAPE_EXCLUDES(mutex_);
    // Cancels a running background build and joins the thread.
    void stop() GRAPE_EXCLUDES(mutex_);
    // Called when a shard was loaded or changed.
    void note(const snapshot::Collection& collection, const snapshot::ShardState& shard,
              bool is_import = false) GRAPE_EXCLUDES(mutex_);
    // Ends the pause between two checks, because a flush may have made an index due.
    void wake() GRAPE_EXCLUDES(mutex_);
    // Schedules a check of the collection, whose settings have changed or whose graph is damaged.
    void schedule(uint32_t collection, bool is_import = false) GRAPE_EXCLUDES(mutex_);
    // Schedules a check of the recall of its searches.
    void schedule_check(uint32_t collection) GRAPE_EXCLUDES(mutex_);
    void on_published(const commit::StagedCommit& staged) noexcept override GRAPE_EXCLUDES(mutex_);
    // Cancels a running background build; none starts until resume().
    void pause() GRAPE_EXCLUDES(mutex_);
    void resume() GRAPE_EXCLUDES(mutex_);

    // Indexes the unindexed vectors, using all cores, and returns when this is finished. Vectors
    // that are too few for a graph stay unindexed. Also verifies the graphs, replaces damaged
    // ones and removes deleted nodes. `only`: indexes this collection alone.
    base::Status optimize(std::optional<uint32_t> only, const std::function<bool()>& stop)
        GRAPE_EXCLUDES(mutex_) GRAPE_EXCLUDES(build_mutex_);
    const index::upkeep::Progress& counts() const { return counts_; }

  private:
    struct Waiting {
        bool changed = false;        // since the worker last looked
        uint64_t changed_us = 0;     // time of the last commit
        uint64_t start_us = 0;       // no build starts earlier, after a failure or during an import
        uint64_t import_end_us = 0;  // builds wait for an import until then at most
    };
    struct Task {
        uint32_t collection = 0;
        bool idle = false;
    };

    Waiting& add_waiting(uint32_t collection) GRAPE_REQUIRES(mutex_);
    void loop() GRAPE_EXCLUDES(mutex_);
    std::chrono::milliseconds step(uint32_t& last) GRAPE_EXCLUDES(mutex_);
    void run_task(const Task& task) GRAPE_EXCLUDES(mutex_);
    std::optional<Task> next_task(uint32_t last) GRAPE_EXCLUDES(mutex_);
    std::optional<Task> take_task(uint32_t last) GRAPE_REQUIRES(mutex_);
    std::chrono::microseconds time_to_next_task() const GRAPE_REQUIRES(mutex_);
    base::Status wait_for_other_build(const std::function<bool()>& stop) GRAPE_EXCLUDES(mutex_);
    void end_task(const Task& task, const base::Status& outcome) GRAPE_EXCLUDES(mutex_);
    base::Status update(uint32_t collection, const index::upkeep::Pace& pace, uint64_t percent)
        GRAPE_EXCLUDES(build_mutex_);
    base::Status clean(uint32_t collection, index::upkeep::Cleaning cleaning);
    void note_failure(uint32_t collection, const base::Status& failure) const;

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    Background& background_;
    BuildDelay delay_;
    index::upkeep::Progress counts_;
    base::Thread thread_;
    base::Mutex build_mutex_;              // locked before mutex_
    std::atomic<uint32_t> optimizing_{0};  // running calls; no background build starts meanwhile
    // The collection that the last call of optimize() has reached. 0 after its end.
    std::atomic<uint32_t> optimized_{0};

    base::Mutex mutex_;
    base::Condition wake_, changed_;
    std::map<uint32_t, Waiting> waiting_ GRAPE_GUARDED_BY(mutex_);  // by collection
    bool enabled_ GRAPE_GUARDED_BY(mutex_) = false;
    bool threaded_ GRAPE_GUARDED_BY(mutex_) = false;
    bool stopping_ GRAPE_GUARDED_BY(mutex_) = false;
    bool paused_ GRAPE_GUARDED_BY(mutex_) = false;
    bool woken_ GRAPE_GUARDED_BY(mutex_) = false;
    bool running_ GRAPE_GUARDED_BY(mutex_) = false;  // the thread has a task
};

}  // namespace grape::engine::maintenance
