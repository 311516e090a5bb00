#include "core/engine/maintenance/graph_worker.h"

#include <algorithm>
#include <chrono>
#include <new>

#include "core/base/nomem.h"
#include "core/engine/maintenance/recall_check.h"

namespace grape::engine::maintenance {

using base::Status;
using index::upkeep::Cleaning;
using index::upkeep::kUnindexedPercentBusy;
using index::upkeep::kUnindexedPercentIdle;

namespace {

constexpr std::chrono::milliseconds kRoundTime{200};  // between checks of a busy collection
constexpr uint64_t kIdleUs = 1'000'000;               // idle: no commit for this long
constexpr uint64_t kRetryUs = 60'000'000;
// A build would slow a fast import, and be outdated before its end. So it waits a while for that.
constexpr uint64_t kImportRowsMin = 1024, kImportGapUs = 250'000, kImportWaitUs = 5'000'000;

// Verifies the graph files. This marks damaged graphs, which makes new ones due.
void look_for_damage(const snapshot::CollectionState& collection) {
    const std::shared_ptr<const snapshot::ShardState> shard = collection.shard->loaded();
    if (shard == nullptr) return;
    for (const snapshot::VectorSegments& segments : shard->vectors) {
        for (const index::dense::IndexFile& file : segments.files())
            static_cast<void>(file.verify());
    }
}

// A draft that no build has finished may have deleted vectors, and new indexes may replace others.
bool has_leftovers(const snapshot::Services& services, uint32_t collection) {
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
    const snapshot::CollectionState* const found = snapshot->state().collections.find(collection);
    const auto shard = found == nullptr ? nullptr : found->shard->loaded();
    return shard != nullptr && (std::ranges::any_of(shard->vectors, index::upkeep::has_draft) ||
                                has_obsolete_index(services.sizes, *found->collection, *shard));
}

}  // namespace

void GraphWorker::start() {
    const base::MutexLock lock(mutex_);
    enabled_ = true;
}

void GraphWorker::stop() {
    bool was_enabled = false;
    {
        const base::MutexLock lock(mutex_);
        stopping_ = true;
        was_enabled = std::exchange(enabled_, false);
        wake_.notify_all();
    }
    thread_.join();
    if (was_enabled && build_mutex_.try_lock()) {
        delay_.note_end();
        build_mutex_.unlock();
    }
}

void GraphWorker::pause() {
    const base::MutexLock lock(mutex_);
    paused_ = true;
    while (running_) changed_.wait(mutex_);
}

void GraphWorker::resume() {
    const base::MutexLock lock(mutex_);
    paused_ = false;
    wake_.notify_all();
}

void GraphWorker::note(const snapshot::Collection& collection, const snapshot::ShardState& shard,
                       bool is_import) {
    if (is_index_due(services_.sizes, collection, shard, kUnindexedPercentIdle) ||
        has_obsolete_index(services_.sizes, collection, shard)) {
        schedule(collection.number(), is_import);
    }
}

void GraphWorker::wake() {
    const base::MutexLock lock(mutex_);
    woken_ = true;
    wake_.notify_all();
}

void GraphWorker::schedule(uint32_t collection, bool is_import) {
    const base::MutexLock lock(mutex_);
    if (!enabled_) return;
    Waiting& waiting = add_waiting(collection);
    waiting.changed_us = services_.clock->monotonic_us();
    if (is_import) {
        if (waiting.import_end_us == 0) waiting.import_end_us = waiting.changed_us + kImportWaitUs;
        waiting.start_us = std::max(
            waiting.start_us, std::min(waiting.changed_us + kImportGapUs, waiting.import_end_us));
    }
}

void GraphWorker::schedule_check(uint32_t collection) {
    const base::MutexLock lock(mutex_);
    if (enabled_) add_waiting(collection);
}

GraphWorker::Waiting& GraphWorker::add_waiting(uint32_t collection) {
    const auto [place, is_new] = waiting_.try_emplace(collection);
    Waiting& waiting = place->second;
    if (is_new) wake_.notify_all();
    waiting.changed = true;
    if (threaded_) return waiting;
    // If the thread does not start, the next commit tries again.
    const auto next_step = [this, last = uint32_t{0}]() mutable { return step(last); };
    const auto body = [this] { loop(); };
    thread_.join();
    threaded_ = thread_.start("grape-graph", body, next_step).ok();
    return waiting;
}

void GraphWorker::on_published(const commit::StagedCommit& staged) noexcept {
    try {
        for (const auto& [key, shard] : staged.shards())
            note(*shard.collection, *shard.state, shard.change.inserted.size() >= kImportRowsMin);
    } catch (const std::bad_alloc&) {
        // Out of memory: the next commit of the collection schedules it again.
    }
}

void GraphWorker::loop() {
    if (services_.has_low_priority) base::system::lower_thread_priority();
    std::optional<Task> task;
    while ((task = next_task(task ? task->collection : 0))) run_task(*task);
}

std::chrono::milliseconds GraphWorker::step(uint32_t& last) {
    std::optional<Task> task;
    {
        const base::MutexLock lock(mutex_);
        task = take_task(last);
        last = task ? task->collection : 0;
        if (paused_ || waiting_.empty()) return std::chrono::milliseconds::max();
    }
    if (!task) return kRoundTime;
    run_task(*task);
    return {};
}

void GraphWorker::run_task(const Task& task) {
    const uint64_t percent = task.idle ? kUnindexedPercentIdle : kUnindexedPercentBusy;
    const auto stop = [this] {
        const base::MutexLock lock(mutex_);
        return stopping_ || paused_;
    };
    end_task(task, base::catch_nomem([&] {
                 const auto is_awaited = [this] { return optimizing_ != 0; };
                 const auto is_next = [&] { return optimized_ == task.collection; };
                 GRAPE_TRY(check_recall(services_, task.collection, stop));
                 return update(task.collection, {stop, is_awaited, is_next}, percent);
             }));
}

// Returns the next collection that may need a graph, in the order of collection numbers after
// `last`. After the last collection, sleeps and starts again with the first. Returns nothing when
// the worker stops, or has had no work for a while.
std::optional<GraphWorker::Task> GraphWorker::next_task(uint32_t last) {
    const base::MutexLock lock(mutex_);
    while (!stopping_) {
        if (const std::optional<Task> task = take_task(last)) return task;
        if (waiting_.empty()) {
            wake_.wait_for(mutex_, base::kIdleThreadTime);
            threaded_ = !waiting_.empty();
            if (!threaded_) break;
        } else if (paused_) {
            wake_.wait(mutex_);
        } else if (!woken_) {
            wake_.wait_for(mutex_, time_to_next_task());
        }
        woken_ = false;
        last = 0;
    }
    return std::nullopt;
}

// After a failure, that is up to a minute. A clock of a test can jump.
std::chrono::microseconds GraphWorker::time_to_next_task() const {
    const uint64_t now_us = services_.clock->monotonic_us();
    uint64_t first_us = services_.clock == &base::Clock::system() ? UINT64_MAX : 0;
    for (const auto& [number, each] : waiting_) first_us = std::min(first_us, each.start_us);
    return first_us < now_us + kIdleUs ? kRoundTime : std::chrono::microseconds(first_us - now_us);
}

std::optional<GraphWorker::Task> GraphWorker::take_task(uint32_t last) {
    if (paused_ || optimizing_ != 0) return std::nullopt;
    for (auto next = waiting_.upper_bound(last); next != waiting_.end(); ++next) {
        const uint64_t now_us = services_.clock->monotonic_us();
        if (now_us < next->second.start_us) continue;
        next->second.changed = false;
        running_ = true;
        return Task{next->first, now_us - next->second.changed_us >= kIdleUs};
    }
    return std::nullopt;
}

void GraphWorker::end_task(const Task& task, const Status& outcome) {
    const bool failed = !outcome.ok() && outcome.code() != base::Code::cancelled;
    if (failed) note_failure(task.collection, outcome);
    background_.note_replaced_files();
    const base::MutexLock lock(mutex_);
    const auto waiting = waiting_.find(task.collection);
    if (failed) waiting->second.start_us = services_.clock->monotonic_us() + kRetryUs;
    if (outcome.ok() && task.idle && !waiting->second.changed) waiting_.erase(waiting);
    running_ = false;
    changed_.notify_all();
}

void GraphWorker::note_failure(uint32_t collection, const Status& failure) const {
    background_.note_failure(base::catch_nomem([&] {
        const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
        const snapshot::CollectionState* found = snapshot->state().collections.find(collection);
        if (found == nullptr) return failure;
        return failure.with_context(base::cat("collection '", found->collection->name(), "'"));
    }));
}

Status GraphWorker::wait_for_other_build(const std::function<bool()>& stop) {
    while (!build_mutex_.try_lock()) {
        if (stop()) return Status::make_cancelled("graph build: stopped");
        const base::MutexLock lock(mutex_);
        changed_.wait_for(mutex_, index::kStopCheckTime);
    }
    build_mutex_.unlock();
    return {};
}

// Builds the indexes of the collection that are due.
Status GraphWorker::update(uint32_t collection, const index::upkeep::Pace& pace, uint64_t percent) {
    GRAPE_TRY(wait_for_other_build(pace.stop));
    const base::MutexLock build(build_mutex_);
    std::vector<uint32_t> all;
    counts_.collection = collection;
    bool cleans = percent == 0, may_begin = true;
    {
        const std::shared_ptr<const snapshot::Snapshot> snapshot = services_.snapshots.current();
        const snapshot::CollectionState* found = snapshot->state().collections.find(collection);
        const auto shard = found == nullptr ? nullptr : found->shard->loaded();
        if (shard == nullptr) return {};
        if (percent != 0 && is_index_due(services_.sizes, *found->collection, *shard, percent))
            may_begin = delay_.try_start(shard->rows.live());
        all = found->collection->vector_ids();
        cleans = cleans || has_obsolete_index(services_.sizes, *found->collection, *shard);
    }
    if (cleans) GRAPE_TRY(clean(collection, percent == 0 ? Cleaning::erases : Cleaning::obsolete));
    if (!may_begin) return Status::make_cancelled("graph build: delayed");
    const auto flush = [this, collection] { return background_.flush_collection(collection); };
    const auto on_saved = [this] { delay_.note_progress(); };
    Status refused;
    for (const uint32_t vector_id : all) {
        IndexHost host(services_, commit_queue_, counts_,
                       {collection, vector_id, pace, flush, on_saved});
        Status built = index::upkeep::update(host, percent);
        if (built.code() == base::Code::cancelled) return built;
        // The next vector may still get its indexes. Any other error counts more than Code::nomem.
        if (!built.ok() && (refused.ok() || refused.code() == base::Code::nomem))
            refused = std::move(built);
    }
    if (!refused.ok() && refused.code() != base::Code::nomem) return refused;
    if (percent == 0 && has_leftovers(services_, collection))
        GRAPE_TRY(clean(collection, Cleaning::drafts));
    return refused;
}

Status GraphWorker::clean(uint32_t collection, Cleaning cleaning) {
    const WorkTurn turn(background_.work_mutex());
    return delete_unused_indexes(services_, commit_queue_, collection, cleaning);
}

Status GraphWorker::optimize(std::optional<uint32_t> only, const std::function<bool()>& stop) {
    ++optimizing_;
    const std::unique_ptr<GraphWorker, void (*)(GraphWorker*)> ends(this, [](GraphWorker* worker) {
        worker->optimized_ = 0;
        --worker->optimizing_;
        worker->background_.note_replaced_files();
    });
    std::vector<uint32_t> all;
    services_.snapshots.current()->state().for_each([&](const snapshot::CollectionState& each) {
        if (only && *only != each.collection->number()) return;
        look_for_damage(each);
        all.push_back(each.collection->number());
    });
    for (const uint32_t number : all) {
        optimized_ = number;
        const Status updated = update(number, {stop, [] { return true; }}, 0);
        // Not an error: vectors without a graph are scanned. The other collections still get their
        // graphs.
        if (updated.code() == base::Code::nomem) {
            note_failure(number, updated);
        } else {
            GRAPE_TRY(updated);
        }
    }
    return {};
}

}  // namespace grape::engine::maintenance
