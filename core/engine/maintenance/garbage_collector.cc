#include "core/engine/maintenance/garbage_collector.h"

#include <algorithm>
#include <deque>

namespace grape::engine::maintenance {

using base::Result;
using base::Status;
using storage::Tree;

namespace {

constexpr size_t kRowsPerSlice = 1000;
constexpr size_t kKeysPerSlice = 20000;
constexpr size_t kShortSliceDivisor = 20;  // for a disk that is nearly full
constexpr uint64_t kRecordsPerTrim = 10000;
constexpr uint64_t kRecordBytes = 128;  // the least that a commit record of points takes

}  // namespace

void GarbageCollector::add(commit::Garbage item) {
    if (item.empty()) return;
    const base::MutexLock lock(mutex_);
    const uint64_t rows = item.rows();
    queue_.push_back(std::move(item));
    rows_waiting_ += rows;
}

void GarbageCollector::on_staged(const commit::StagedCommit& staged) {
    const uint64_t commit = staged.commit();
    // If a commit group failed, its commit numbers are used again. Remove the items that it staged.
    staged_.remove_if([commit](const commit::Garbage& item) { return item.commit >= commit; });
    for (const storage::ShardChange& change : staged.record().changes) {
        const snapshot::Collection& collection = *staged.shards().at(change.shard).collection;
        commit::Garbage item = commit::Garbage::from(commit, change, collection.vector_ids());
        if (!item.empty()) staged_.push_back(std::move(item));
    }
    for (const uint32_t number : staged.deleted_collections()) {
        commit::Garbage& item = staged_.emplace_back();
        item.commit = commit;
        item.shard = {number, 0};
        item.is_collection = true;
    }
}

// Moves list nodes instead of copying items, so that it cannot run out of memory.
void GarbageCollector::on_written(const commit::StagedCommit& staged) noexcept {
    for (const storage::ShardChange& change : staged.record().changes) {
        recorded_rows_ += change.rows();
    }
    const base::MutexLock lock(mutex_);
    while (!staged_.empty() && staged_.front().commit <= staged.commit()) {
        const uint64_t rows = staged_.front().rows();
        rows_waiting_ += rows;
        rows_superseded_ += rows;
        queue_.splice(queue_.end(), staged_, staged_.begin());
    }
}

bool GarbageCollector::pending() const {
    const base::MutexLock lock(mutex_);
    return !queue_.empty();
}

bool GarbageCollector::has_failed() const {
    const base::MutexLock lock(mutex_);
    return !failed_.empty();
}

std::vector<uint32_t> GarbageCollector::waiting_rows(storage::ShardKey shard) const {
    const base::MutexLock lock(mutex_);
    std::vector<uint32_t> rows;
    for (const std::list<commit::Garbage>* items : {&queue_, &failed_}) {
        for (const commit::Garbage& item : *items) {
            if (item.shard != shard) continue;
            rows.insert(rows.end(), item.deleted.begin(), item.deleted.end());
        }
    }
    return rows;
}

Result<bool> GarbageCollector::step(uint64_t commit) {
    commit::Garbage* item = nullptr;
    {
        const base::MutexLock lock(mutex_);
        if (queue_.empty() || queue_.front().commit > commit) return false;
        if (services_.pins->min_pinned() < queue_.front().commit) return false;
        // The item stays valid without the lock: only this thread removes items, and others only
        // append.
        item = &queue_.front();
    }
    const Result<bool> finished = item->is_collection ? delete_slice(*item) : collect_slice(*item);
    if (finished.status().is_shortage()) {
        GRAPE_TRY(delete_files_ahead());
        return std::exchange(is_short_, true) ? finished : true;
    }
    if (finished.ok() && *finished) is_short_ = false;
    const base::MutexLock lock(mutex_);
    if (!finished.ok()) {
        // Set the item aside. trim() then keeps its commit record, from which the next open of the
        // database queues the garbage again.
        rows_waiting_ -= queue_.front().rows();
        failed_.splice(failed_.end(), queue_, queue_.begin());
        return finished.status();
    }
    if (!*finished) return true;
    if (item->is_collection) {
        failed_.remove_if(
            [item](const commit::Garbage& each) { return each.shard == item->shard; });
    }
    queue_.pop_front();
    return true;
}

namespace {

// Visits the keys of one prefix after another. A seek may have to skip hundreds of thousands of
// deleted keys; if the prefixes ascend, most seeks are avoided.
class KeyCursor {
  public:
    KeyCursor(const storage::Store& store, const std::string& tree) : keys_(store.iterate(tree)) {}

    template <typename Visit>
    Status for_each(const std::string& prefix, const Visit& visit) {
        // After the last prefix, the iterator is at the next key. If that key is not before the new
        // prefix, no seek is needed.
        const bool is_there = last_ < prefix && (!keys_->valid() || keys_->key() >= prefix);
        if (!is_there) keys_->seek(prefix);
        last_ = prefix;
        for (; keys_->valid() && keys_->key().starts_with(prefix); keys_->next()) {
            GRAPE_TRY(visit(keys_->key(), keys_->value()));
        }
        return keys_->status();
    }

  private:
    const std::unique_ptr<storage::Iterator> keys_;
    std::string last_;
};

// Finds the keys to delete for some rows of a `Garbage` item, which lists what one commit replaced
// or deleted. This is safe outside the commit queue: only the garbage collector still uses these
// keys.
class Slice {
  public:
    Slice(const storage::Store& store, const commit::Garbage& item)
        : item_(item), points_(store, storage::shard_prefix(Tree::points, item.shard)) {
        for (size_t i = 0; i < item.vector_ids.size(); ++i) {
            pending_.emplace_back(store, storage::shard_prefix(Tree::pending, item.shard));
        }
    }

    Status add(uint32_t row, bool deleted) {
        GRAPE_TRY(add_superseded(
            points_, storage::point_row_prefix(item_.shard, row), deleted, storage::parse_point_key,
            [&](std::string_view value) { return deleted ? add_id(row, value) : Status(); }));
        for (size_t i = 0; i < item_.vector_ids.size(); ++i) {
            GRAPE_TRY(add_superseded(
                pending_[i], storage::pending_row_prefix(item_.shard, item_.vector_ids[i], row),
                deleted, storage::parse_pending_key, [](std::string_view) { return Status(); }));
        }
        return {};
    }

    uint64_t bytes() const { return bytes_; }

    Status apply(commit::StagedCommit& staged) const {
        for (const std::string& key : keys_) staged.batch().remove(key);
        for (const auto& [id, row] : ids_) {
            GRAPE_TRY(staged.forget_row(item_.shard, id, row, item_.version));
        }
        return {};
    }

  private:
    // Collects the keys under `prefix` that were written up to the item's version. The newest of
    // them may still be in use, so it is kept unless the row was deleted. Calls `removed` with the
    // value of each collected key.
    template <typename Parse, typename Removed>
    Status add_superseded(KeyCursor& keys, const std::string& prefix, bool deleted, Parse parse,
                          Removed removed) {
        std::string last_key, last_value;
        const auto remove_last = [&]() -> Status {
            if (last_key.empty()) return {};
            keys_.push_back(last_key);
            bytes_ += last_key.size() + last_value.size();
            return removed(last_value);
        };
        const auto visit = [&](std::string_view key, std::string_view value) -> Status {
            const auto parsed = parse(key);
            if (!parsed || parsed->version > item_.version) return {};
            GRAPE_TRY(remove_last());
            last_key = key;
            last_value = value;
            return {};
        };
        GRAPE_TRY(keys.for_each(prefix, visit));
        return deleted ? remove_last() : Status();
    }

    Status add_id(uint32_t row, std::string_view point_value) {
        GRAPE_ASSIGN(const storage::PointValue value, storage::decode_point(point_value));
        GRAPE_ASSIGN(const payload::PointId id, payload::PointId::from_spelled_key(value.id));
        ids_.emplace_back(id, row);
        bytes_ += storage::shard_prefix(Tree::ids, item_.shard).size() + value.id.size();
        return {};
    }

    const commit::Garbage& item_;
    KeyCursor points_;
    std::deque<KeyCursor> pending_;  // by vector
    std::vector<std::string> keys_;
    std::vector<std::pair<payload::PointId, uint32_t>> ids_;
    uint64_t bytes_ = 0;  // of the collected keys and their values
};

}  // namespace

Result<bool> GarbageCollector::collect_slice(commit::Garbage& item) {
    const size_t rows_max = kRowsPerSlice / (is_short_ ? kShortSliceDivisor : 1);
    const size_t replaced = std::min(item.replaced.size(), rows_max);
    const size_t deleted = std::min(item.deleted.size(), rows_max - replaced);
    Slice slice(*services_.store, item);
    for (size_t i = item.replaced.size() - replaced; i < item.replaced.size(); ++i) {
        GRAPE_TRY(slice.add(item.replaced[i], false));
    }
    for (size_t i = item.deleted.size() - deleted; i < item.deleted.size(); ++i) {
        GRAPE_TRY(slice.add(item.deleted[i], true));
    }
    const auto apply = [&](commit::StagedCommit& staged) { return slice.apply(staged); };
    GRAPE_TRY(commit_queue_.run({.sync = false}, apply));
    item.replaced.resize(item.replaced.size() - replaced);
    item.deleted.resize(item.deleted.size() - deleted);
    services_.removed_bytes += slice.bytes();
    rows_collected_ += replaced + deleted;
    rows_waiting_ -= replaced + deleted;
    return item.replaced.empty() && item.deleted.empty();
}

// Deletes the files of a deleted collection. They go before its keys, because on a full disk the
// deletion of those needs their space.
Status GarbageCollector::delete_files(const commit::Garbage& item) {
    storage::WriteBatch batch;
    batch.frees_files = true;
    std::vector<uint64_t> files;
    const auto add = [&](std::string_view key, std::string_view value) -> Status {
        GRAPE_ASSIGN(const storage::SegmentRecord segment, storage::decode_segment(value));
        files.push_back(segment.blob.file_number);
        batch.put(storage::file_key(segment.blob.file_number), "");
        batch.remove(key);
        services_.removed_bytes += key.size() + value.size();
        return {};
    };
    GRAPE_TRY(storage::scan_remains(*services_.store,
                                    storage::shard_prefix(Tree::segments, item.shard), add));
    // Sync before any file is deleted: the removal of its record must be durable.
    if (!files.empty()) GRAPE_TRY(services_.store->write(batch, storage::Sync::yes));
    for (const uint64_t file : files) services_.files->delete_when_unused(file);
    return drop_logs(item);
}

// Their space may be what the first item lacks.
Status GarbageCollector::delete_files_ahead() {
    std::vector<commit::Garbage> collections;
    {
        const base::MutexLock lock(mutex_);
        for (const commit::Garbage& each : queue_) {
            if (each.is_collection && each.commit <= services_.pins->min_pinned())
                collections.push_back(each);
        }
    }
    for (const commit::Garbage& each : collections) GRAPE_TRY(delete_files(each));
    return {};
}

// Deletes some keys of a deleted collection. Returns true when none are left.
Result<bool> GarbageCollector::delete_slice(const commit::Garbage& item) {
    GRAPE_TRY(delete_files(item));
    const size_t keys_max = kKeysPerSlice / (is_short_ ? kShortSliceDivisor : 1);
    storage::WriteBatch batch;
    uint64_t bytes = 0;
    for (const Tree tree : {Tree::feed, Tree::ids, Tree::points, Tree::pending, Tree::shards}) {
        const auto iterator =
            services_.store->iterate_remains(storage::shard_prefix(tree, item.shard));
        for (; iterator->valid() && batch.count() < keys_max; iterator->next()) {
            batch.remove(iterator->key());
            bytes += iterator->key().size() + iterator->value().size();
        }
        GRAPE_TRY(iterator->status());
    }
    const bool finished = batch.count() < keys_max;
    if (finished) batch.remove(storage::deleted_collection_key(item.shard.collection));
    GRAPE_TRY(services_.store->write(batch, finished ? storage::Sync::yes : storage::Sync::no));
    services_.removed_bytes += bytes;
    if (!finished) return false;
    for (const Tree tree : storage::kDataTrees) {
        services_.store->forget_lost(storage::shard_prefix(tree, item.shard));
    }
    if (services_.keys != nullptr) GRAPE_TRY(services_.keys->forget(item.shard.collection));
    return true;
}

// Releases the log files that the deleted collection used.
Status GarbageCollector::drop_logs(const commit::Garbage& item) {
    const std::vector<uint64_t> files = commit_queue_.log_use_table().files_of(item.shard);
    if (files.empty()) return {};
    return commit_queue_.run({}, [&](commit::StagedCommit& staged) -> Status {
        for (const uint64_t file : files) staged.release_log(file, item.shard);
        return {};
    });
}

void GarbageCollector::set_records(uint64_t first, uint64_t rows) {
    const base::MutexLock lock(mutex_);
    first_record_ = first;
    recorded_rows_ = rows;
}

uint64_t GarbageCollector::first_record() const {
    const base::MutexLock lock(mutex_);
    return first_record_;
}

Result<bool> GarbageCollector::trim(uint64_t floor) {
    const uint64_t rows = recorded_rows_;
    uint64_t first = 0;
    uint64_t end = 0;
    {
        const base::MutexLock lock(mutex_);
        first = first_record_;
        end = queue_.empty() ? floor : std::min(floor, queue_.front().commit);
        for (const commit::Garbage& item : failed_) {
            if (!item.is_collection) end = std::min(end, item.commit);
        }
    }
    if (first >= end) return false;
    const bool all = end - first <= kRecordsPerTrim;
    end = std::min(end, first + kRecordsPerTrim);
    storage::WriteBatch batch;
    for (uint64_t commit = first; commit < end; ++commit) batch.remove(storage::commit_key(commit));
    GRAPE_TRY(services_.store->write(batch, storage::Sync::no));
    if (all) recorded_rows_ -= rows;
    services_.removed_bytes += (end - first) * kRecordBytes;
    const base::MutexLock lock(mutex_);
    first_record_ = end;
    return true;
}

}  // namespace grape::engine::maintenance
