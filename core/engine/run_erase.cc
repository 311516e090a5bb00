// Runs the request `erase_deleted` (docs/design/0021). It does the work of `optimize`, but skips
// nothing, and checks in the directory that the old files are gone.
#include <algorithm>
#include <chrono>
#include <functional>
#include <set>

#include "core/engine/database_impl.h"

namespace grape::engine {

using base::Result;
using base::Status;

namespace {

using FileNumbers = std::set<uint64_t>;

Status check_all_intact(const snapshot::Snapshot& snapshot) {
    Status first;
    snapshot.state().collections.for_each(
        [&](uint32_t, const std::shared_ptr<const snapshot::CollectionState>& collection) {
            if (first.ok()) first = collection->shard->get().status();
        });
    return first;
}

Status check_payloads_rewritten(const snapshot::Snapshot& snapshot) {
    Status failure;
    snapshot.state().for_each_loaded(
        [&](const auto& collection, const snapshot::ShardState& shard) {
            if (std::ranges::none_of(shard.payloads.uses, &snapshot::PayloadState::Use::is_damaged))
                return;
            failure = Status::make_corrupt("erase_deleted: collection '", collection.name(),
                                           "': a payload file is damaged; run verify");
        });
    return failure;
}

// Returns the highest number that a log file can have so far. Later vectors go into new files.
Result<uint64_t> end_log_file(snapshot::Services& services, commit::CommitQueue& commit_queue) {
    uint64_t last = 0;
    commit::Change change;
    change.is_commit = false;
    change.alone = true;
    change.apply = [&](commit::StagedCommit&) {
        services.log->roll();
        last = services.last_file_number;
        return Status();
    };
    GRAPE_TRY(commit_queue.run(change));
    return last;
}

FileNumbers indexes_with_traces(const snapshot::Snapshot& snapshot) {
    FileNumbers files;
    snapshot.state().collections.for_each(
        [&](uint32_t, const std::shared_ptr<const snapshot::CollectionState>& collection) {
            const auto shard = collection->shard->loaded();
            if (shard == nullptr) return;
            for (const snapshot::VectorSegments& each : shard->vectors) {
                for (const index::dense::IndexFile& file : each.files()) {
                    if (file.has_traces) files.insert(file.record.blob.file_number);
                }
            }
        });
    return files;
}

// Returns the blobs that no existing collection has a record of, and the log files up to
// `last_log`.
Result<FileNumbers> old_files(const snapshot::Services& services, uint64_t last_log) {
    GRAPE_ASSIGN(const std::vector<uint64_t> blobs, services.blobs->list());
    FileNumbers files(blobs.begin(), blobs.end());
    const std::shared_ptr<const snapshot::Snapshot> snapshot = services.snapshots.current();
    const auto keep_named = [&](std::string_view raw_key, std::string_view value) -> Status {
        const auto key = storage::parse_segment_key(raw_key);
        if (!key || snapshot->state().collections.find(key->shard.collection) == nullptr) return {};
        GRAPE_ASSIGN(const storage::SegmentRecord record, storage::decode_segment(value));
        files.erase(record.blob.file_number);
        return {};
    };
    GRAPE_TRY(
        storage::scan(*services.store, storage::tree_prefix(storage::Tree::segments), keep_named));
    GRAPE_ASSIGN(const std::vector<uint64_t> logs, services.log->list());
    for (const uint64_t log : logs) {
        if (log <= last_log) files.insert(log);
    }
    return files;
}

// Removes the numbers that are not in `current`. The first call takes all of them instead.
template <typename Numbers>
Result<bool> narrow(std::optional<FileNumbers>& files, const Result<Numbers>& current) {
    GRAPE_TRY(current.status());
    FileNumbers now(current->begin(), current->end());
    if (files) std::erase_if(now, [&files](uint64_t file) { return !files->contains(file); });
    files = std::move(now);
    return files->empty();
}

}  // namespace

// Nothing signals the end of a read, so this polls.
Status DatabaseImpl::wait_for_readers(index::StopToken stop,
                                      const std::function<Result<bool>()>& are_gone) {
    constexpr uint64_t kPauseMs = 50;
    base::Mutex mutex;
    base::Condition never;
    const base::Clock& clock = base::Clock::system();  // the pauses are real, too
    const uint64_t end_us = clock.monotonic_us() + services_.sizes.erase_wait_ms * 1000;
    while (true) {
        transactions_->expire(services_.clock->monotonic_us());
        services_.snapshots.reclaim();
        services_.retry_removals();
        GRAPE_ASSIGN(const bool done, are_gone());
        if (done) return {};
        if (stops_reads_ || clock.monotonic_us() >= end_us) break;
        GRAPE_TRY(stop.check_now());
        const base::MutexLock lock(mutex);
        never.wait_for(mutex, std::chrono::milliseconds(kPauseMs));
    }
    return Status::make_busy(
        "erase_deleted: a transaction, a backup or a long read still uses deleted data; try again "
        "when it has ended");
}

Status DatabaseImpl::maintain(request::EraseDeleted, index::StopToken stop) {
    const maintenance::WorkTurn turn(copy_lock_, stop);
    GRAPE_TRY(turn.status());
    GRAPE_TRY(commit_queue_->health());
    GRAPE_TRY(check_archived(stop));
    GRAPE_TRY(check_all_intact(*services_.snapshots.current()));
    if (!options_.is_replica) GRAPE_TRY(expiry_->delete_all({}, stop));
    const uint64_t commit = services_.snapshots.current()->commit();
    GRAPE_TRY(wait_for_readers(stop, [&] { return services_.pins->min_pinned() >= commit; }));
    GRAPE_ASSIGN(const uint64_t last_log, end_log_file(services_, *commit_queue_));
    GRAPE_TRY(background_->drain(true, {}, stop));
    GRAPE_TRY(check_payloads_rewritten(*services_.snapshots.current()));
    if (garbage_collector_->has_failed()) {
        return Status::make_io(
            "erase_deleted: garbage collection has failed; open the database again");
    }
    const FileNumbers graphs = indexes_with_traces(*services_.snapshots.current());
    GRAPE_TRY(build_indexes({}, stop));
    for (const uint64_t file : indexes_with_traces(*services_.snapshots.current())) {
        if (!graphs.contains(file)) continue;
        return Status::make_nomem("erase_deleted: a graph could not be rebuilt: ",
                                  background_->last_error());
    }
    std::optional<FileNumbers> logs, files, tables;
    // The compaction sees only the deletions that have left the store's log.
    GRAPE_TRY(
        wait_for_readers(stop, [&] { return narrow(logs, services_.store->unused_files()); }));
    GRAPE_TRY(background_->compact_store({}, stop));
    if (archive::kHasArchives && archiver_ != nullptr) GRAPE_TRY(archiver_->flush(stop, true));
    GRAPE_TRY(
        wait_for_readers(stop, [&] { return narrow(files, old_files(services_, last_log)); }));
    GRAPE_TRY(
        wait_for_readers(stop, [&] { return narrow(tables, services_.store->unused_files()); }));
    GRAPE_TRY(services_.store->forget_deleted_keys());
    GRAPE_TRY(services_.blobs->sync_removals());
    GRAPE_ASSIGN(const std::vector<std::string> unnamed, services_.blobs->unnamed());
    if (unnamed.empty()) return {};
    return Status::make_corrupt("erase_deleted: files/unnamed/", unnamed.front(),
                                " may contain deleted data; delete it once you are sure that no "
                                "data is missing");
}

}  // namespace grape::engine
