#include "core/engine/commit/commit_group.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <new>

#include "core/base/checksum.h"
#include "core/base/system/strict_files.h"
#include "core/engine/commit/idempotency.h"
#include "storage/store_limits.h"

namespace grape::engine::commit {

using base::Result;
using base::Status;

namespace {

constexpr size_t kBatchBytesMax = 16u << 20;
constexpr uint64_t kVectorBytesMax = 64u << 20;

}  // namespace

bool CommitGroup::full() const {
    return batch_.size_bytes() > kBatchBytesMax || vector_bytes_ > kVectorBytesMax;
}

std::string CommitGroup::stored_key(const Change& change, uint64_t commit) const {
    return services_.is_replica ? key_in_period(change.idempotency_key, commit)
                                : change.idempotency_key;
}

Result<std::optional<storage::KeyUse>> CommitGroup::find_key(const std::string& key) const {
    const auto mine = used_keys_.find(key);
    if (mine != used_keys_.end()) return std::optional(mine->second);
    GRAPE_ASSIGN(const std::optional<std::string> stored,
                 services_.store->get(storage::idempotency_key(key)));
    if (!stored) return std::optional<storage::KeyUse>();
    GRAPE_ASSIGN(const storage::KeyUse use, storage::decode_key_use(*stored));
    if (!services_.is_replica && key_expired(use, database_.commit, services_.clock->wall_ms())) {
        return std::optional<storage::KeyUse>();
    }
    return std::optional(use);
}

// Looks up the request's idempotency key. If it was used, sets `change.commit` to the earlier
// commit; otherwise claims the key for this commit.
Status CommitGroup::use_key(Change& change, StagedCommit& staged) {
    if (change.idempotency_key.empty()) return {};
    constexpr uint64_t kPeriod = base::limits::idempotency_key_commits_max;
    const uint64_t commit = staged.commit();
    GRAPE_ASSIGN(std::optional<storage::KeyUse> used, find_key(stored_key(change, commit)));
    if (!used && services_.is_replica && commit >= kPeriod) {
        GRAPE_ASSIGN(used, find_key(stored_key(change, commit - kPeriod)));
    }
    if (used) {
        change.commit = used->commit;
        change.existed = used->version != storage::KeyUse::kNothingDeleted;
        change.version = change.existed ? used->version : 0;
        change.repeated = true;
        repeated_sync_ = repeated_sync_ || change.sync;
        return {};
    }
    staged.record().idempotency_key = change.idempotency_key;
    return {};
}

void CommitGroup::apply(Change& change, index::StopToken stop) {
    auto staged =
        std::make_unique<StagedCommit>(services_, database_, &keys_, database_.commit + 1, alone_);
    if (change.is_commit) staged->make_commit();
    change.status_ = use_key(change, *staged);
    if (!change.status_.ok() || change.repeated) return;
    // A large change writes to the store while it is applied. Its undo record goes to `spilled_`,
    // so that undo() can delete these writes even if apply() throws.
    staged->report_spill_to(&spilled_);
    staged->batch().adds_data = change.adds_data;
    staged->set_stop(stop);
    change.status_ = change.apply(*staged);
    staged->set_stop({});
    if (change.status_.code() == base::Code::cancelled && stop.is_requested()) {
        change.is_stopped_ = true;
        change.status_ = stop.check();
    }
    if (change.status_.ok()) change.status_ = staged->seal();
    if (change.status_.ok()) return take(change, std::move(staged));
    if (change.status_.code() == base::Code::cancelled) change.alone = true;
}

// Adds a change that was applied successfully. The next change of the group builds on its state.
void CommitGroup::take(Change& change, std::unique_ptr<StagedCommit> staged) {
    const uint64_t commit = staged->commit();
    if (change.is_commit) {
        change.commit = commit;
        staged->state().commit = commit;
        staged->record().number = commit;
        staged->record().wall_ms = services_.clock->wall_ms();
        const std::vector<storage::ShardChange>& changes = staged->record().changes;
        if (changes.size() == 1) change.version = changes.front().version.number;
        for (CommitObserver* const observer : observers_) observer->on_staged(*staged);
    }
    database_ = staged->state();
    keys_.merge(std::move(staged->keys()));
    batch_.append(staged->batch());
    staged->batch().clear();
    if (!staged->deleted_collections().empty() || !staged->released_logs().empty())
        batch_.frees_files = true;
    for (const uint64_t file : staged->files()) batch_.remove(storage::file_key(file));
    for (const uint64_t file : staged->deleted_files()) batch_.put(storage::file_key(file), "");
    vector_bytes_ += staged->vector_bytes();
    if (spilled_) batch_.remove(storage::undo_key());
    if (change.is_commit && !change.idempotency_key.empty()) {
        // The key is in the last batch of the commit, so an unfinished commit does not leave a key.
        const storage::KeyUse use{
            commit, change.existed ? change.version : storage::KeyUse::kNothingDeleted,
            services_.clock->wall_ms() + base::limits::idempotency_key_age_ms_max};
        const std::string key = stored_key(change, commit);
        batch_.put(storage::idempotency_key(key), storage::encode(use));
        used_keys_[key] = use;
    }
    applied_.push_back({&change, std::move(staged)});
}

// Writes the vectors of a commit to the vector log if they take at least `pending_bytes_max` bytes,
// otherwise to the store batch. The log costs an additional fsync, but writes each vector only
// once. The store writes it to its own log first and to its tables later.
Status CommitGroup::store_vectors() {
    std::vector<StagedCommit*> large;
    for (const Applied& each : applied_) {
        if (each.staged->vector_bytes() >= services_.sizes.pending_bytes_max) {
            large.push_back(each.staged.get());
            continue;
        }
        for (const VectorWrite& write : each.staged->writes()) {
            batch_.put(storage::pending_key(write.shard, write.vector_id, write.row, write.version),
                       base::as_text(write.stored));
        }
    }
    return large.empty() ? Status() : append_to_log(large);
}

namespace {

// Converts the vectors of commits to log frames, one for each commit, shard and vector name. The
// writes must be sorted by shard and vector name.
struct Frames {
    std::vector<storage::LogFrame> frames;
    std::deque<std::vector<uint32_t>> numbers;  // the memory that `frames` refer to

    void add(uint64_t commit, const std::vector<VectorWrite>& writes) {
        for (size_t first = 0; first < writes.size();) {
            size_t end = first;
            while (end < writes.size() && writes[end].shard == writes[first].shard &&
                   writes[end].vector_id == writes[first].vector_id) {
                ++end;
            }
            add_frame(commit, std::span(writes).subspan(first, end - first));
            first = end;
        }
    }

    void add_frame(uint64_t commit, std::span<const VectorWrite> writes) {
        std::vector<uint32_t>& rows = numbers.emplace_back();
        std::vector<uint32_t>& sizes = numbers.emplace_back();
        storage::LogFrame frame;
        frame.commit = commit;
        frame.collection = writes.front().shard.collection;
        frame.shard = writes.front().shard.shard;
        frame.vector = writes.front().vector_id;
        for (const VectorWrite& write : writes) {
            rows.push_back(write.row);
            sizes.push_back(static_cast<uint32_t>(write.stored.size()));
            base::Bytes* const last = frame.pieces.empty() ? nullptr : &frame.pieces.back();
            if (last != nullptr && last->data() + last->size() == write.stored.data()) {
                *last = base::Bytes(last->data(), last->size() + write.stored.size());
            } else {
                frame.pieces.push_back(write.stored);
            }
        }
        frame.rows = rows;
        const bool same =
            std::adjacent_find(sizes.begin(), sizes.end(), std::not_equal_to<>()) == sizes.end();
        if (same) {
            frame.row_bytes = sizes.front();
        } else {
            frame.sizes = sizes;
        }
        frames.push_back(std::move(frame));
    }
};

}  // namespace

Status CommitGroup::append_to_log(const std::vector<StagedCommit*>& commits) {
    Frames frames;
    for (StagedCommit* staged : commits) {
        frames.add(staged->commit(), staged->writes());
        auto write = staged->writes().begin();
        for (storage::ShardChange& change : staged->record().changes) {
            for (; write != staged->writes().end() && write->shard == change.shard; ++write) {
                ++change.log_vectors;
            }
        }
    }
    GRAPE_TRY(services_.store->prepare_for_data());
    const uint64_t extended = services_.log->current_file();
    GRAPE_ASSIGN(log_end_, services_.log->append(frames.frames));
    has_new_log_ = log_end_.file_number != extended;
    if (has_new_log_) {
        batch_.remove(storage::file_key(log_end_.file_number));
    }
    batch_.put(storage::log_key(log_end_.file_number), storage::encode(log_end_));
    note_log_file();
    return {};
}

// Adds the log file to the shards whose vectors were written to it. Each commit of the group has
// its own copy of a shard, so the copies of later commits are changed too. None of them is
// published yet, so no other thread can see the change.
void CommitGroup::note_log_file() {
    std::map<storage::ShardKey, snapshot::LogUse> wrote;
    for (const Applied& each : applied_) {
        for (const storage::ShardChange& change : each.staged->record().changes) {
            if (change.log_vectors == 0) continue;
            const uint64_t commit = each.staged->commit();
            wrote.try_emplace(change.shard, snapshot::LogUse{log_end_.file_number, commit, commit})
                .first->second.last_commit = commit;
        }
        for (auto& [key, shard] : each.staged->shards()) {
            const auto found = wrote.find(key);
            if (found == wrote.end()) continue;
            auto& files = shard.state->log_files;
            if (!files.empty() && files.back().file == log_end_.file_number) {
                files.back().last_commit = found->second.last_commit;
            } else {
                files.push_back(found->second);
            }
        }
    }
}

void CommitGroup::add_records() {
    last_hash_ = state_.last_hash;
    std::map<storage::ShardKey, storage::ShardVersion> versions;
    for (const Applied& each : applied_) {
        if (!each.staged->is_commit()) continue;
        storage::CommitRecord& record = each.staged->record();
        record.previous = last_hash_;
        record.log_file = log_end_.file_number;
        record.log_length = log_end_.length_bytes;
        const std::string encoded = storage::encode(record);
        last_hash_ = base::checksum(encoded);
        batch_.put(storage::commit_key(record.number), encoded);
        for (const storage::ShardChange& change : record.changes) {
            versions[change.shard] = change.version;
        }
    }
    for (const auto& [shard, version] : versions) {
        batch_.put(storage::shard_key(shard), storage::encode(version));
    }
}

// Collects the log files that compaction and garbage collection released, and those that the group
// wrote to. A shard that did both still uses the file, because its new vectors were written after
// the released ones.
void CommitGroup::change_log_uses() {
    LogUseChange& change = log_use_change_;
    for (const Applied& each : applied_) {
        const auto& released = each.staged->released_logs();
        change.released.insert(released.begin(), released.end());
    }
    const uint64_t file = log_end_.file_number;
    for (const Applied& each : applied_) {
        for (const storage::ShardChange& shard : each.staged->record().changes) {
            if (shard.log_vectors == 0) continue;
            if (change.released.erase({file, shard.shard}) != 0) continue;
            if (!log_uses_.has(file, shard.shard)) change.added[file].insert(shard.shard);
        }
    }
    change.dead = log_uses_.dead_after(change);
    for (const uint64_t dead : change.dead) {
        batch_.remove(storage::log_key(dead));
        batch_.put(storage::file_key(dead), "");
    }
}

void CommitGroup::remove_log(uint64_t file) {
    // If this is the file that append() extends, make the next append start a new one.
    if (file == services_.log->current_file()) services_.log->roll();
    if (!services_.files->may_remove(file)) return services_.files->note_refused(file);
    const Status removed = services_.log->remove(file);
    if (removed.ok()) return services_.files->note_removed(file);
    services_.files->note_refused(file);
    const bool may_be_read = base::system::has_rules_of_windows();
    const auto level = may_be_read ? base::LogLevel::debug : base::LogLevel::warning;
    base::log(services_.logger, level, removed.message());
}

bool CommitGroup::wants_sync() const {
    return repeated_sync_ || std::any_of(applied_.begin(), applied_.end(), [](const Applied& each) {
               return each.change->sync || !each.staged->deleted_files().empty();
           });
}

Status CommitGroup::commit(bool* has_written) {
    if (applied_.empty()) return repeated_sync_ ? services_.store->sync() : Status();
    GRAPE_TRY(store_vectors());
    change_log_uses();
    add_records();
    // Everything that can fail must happen before the batch is written, including the creation of
    // the snapshot.
    GRAPE_TRY(storage::check_batch_limits(batch_));
    std::shared_ptr<const snapshot::Snapshot> next =
        services_.snapshots.prepare(database_, services_.pins);
    *has_written = true;
    // Once the write has started, records in the store may refer to the new files, so the files
    // must be kept. Only Code::nomem and a shortage guarantee that nothing was written.
    keep_files(true);
    const storage::Sync sync = wants_sync() ? storage::Sync::yes : storage::Sync::no;
    Status written = batch_.empty() ? Status() : services_.store->write(batch_, sync);
    if (written.code() == base::Code::nomem || written.is_shortage()) {
        *has_written = false;
        keep_files(false);
        if (has_new_log_) remove_log(log_end_.file_number);
    }
    if (!written.ok()) return written;
    publish(std::move(next));
    return {};
}

void CommitGroup::keep_files(bool kept) const {
    for (const Applied& each : applied_) each.staged->keep(kept);
}

void CommitGroup::publish(std::shared_ptr<const snapshot::Snapshot> next) noexcept {
    state_.database = std::move(database_);
    state_.last_hash = last_hash_;
    log_uses_.take_over(log_use_change_);
    notify(&CommitObserver::on_written);
    services_.snapshots.publish(std::move(next));
    notify(&CommitObserver::on_published);
    try {
        for (const uint64_t file : log_use_change_.dead) remove_log(file);
    } catch (const std::bad_alloc&) {
        // Some unused log files were not deleted. The next open of the database deletes them,
        // because they have no record in the store.
    }
}

void CommitGroup::notify(
    void (CommitObserver::*event)(const StagedCommit&) noexcept) const noexcept {
    for (const Applied& each : applied_) {
        if (!each.staged->is_commit()) continue;
        for (CommitObserver* const observer : observers_) (observer->*event)(*each.staged);
    }
}

}  // namespace grape::engine::commit
