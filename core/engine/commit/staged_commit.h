// StagedCommit: the changes of one request before they are committed: a private copy of the next
// state, the batch for the store, and the lists for the commit record. Readers see none of it
// before its group is committed. Destroying it discards the changes, except for batches of a large
// commit that are already in the store: CommitGroup::undo() removes those.
//
// Not thread-safe: belongs to the leader of the commit queue, or to a transaction.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/engine/commit/change_hash.h"
#include "core/engine/commit/staged_shard.h"
#include "core/engine/commit/write_origin.h"

namespace grape::engine::commit {

// A vector to be written to disk with its commit. `version` is that of the shard, `stored` points
// into an in-memory segment.
struct VectorWrite {
    storage::ShardKey shard;
    uint32_t vector_id = 0;
    uint32_t row = 0;
    uint64_t version = 0;
    base::Bytes stored;
};

class StagedCommit {
  public:
    // `group` holds the keys that earlier requests of the group wrote; it may be null. If `alone`
    // is true, the commit has its own group and may be written in several batches.
    StagedCommit(snapshot::Services& services, snapshot::DatabaseState state,
                 const snapshot::KeyOverlay* group, uint64_t next_commit, bool alone);
    ~StagedCommit();

    snapshot::DatabaseState& state() { return state_; }
    uint64_t writer() const { return writer_; }
    // The number of this commit. For internal work, the number that the next commit will get.
    uint64_t commit() const { return commit_; }
    // Marks this as a commit. Internal work is not one and has no commit number.
    void make_commit() { is_commit_ = true; }
    bool is_commit() const { return is_commit_; }
    void set_stop(index::StopToken stop) { stop_ = stop; }
    // The time by which points have expired. A transaction fixes it, because it applies writes
    // twice.
    void set_time(uint64_t wall_ms) { wall_ms_ = wall_ms; }
    // Replicas have different clocks, but must agree.
    bool has_time() const { return wall_ms_ != 0 || !services_.is_replica; }
    int64_t time_us() const {
        return static_cast<int64_t>(wall_ms_ != 0 ? wall_ms_ : services_.clock->wall_ms()) * 1000;
    }
    void set_origin(WriteOrigin origin) { origin_ = origin; }
    WriteOrigin origin() const { return origin_; }
    bool alone() const { return alone_; }
    // Makes this the private state of a transaction, which is never sealed. It does not write to
    // the store or to in-memory segments that snapshots share, and its writes fail with Code::limit
    // when they need more than `bytes_max` bytes.
    void make_private(uint64_t bytes_max) { private_bytes_max_ = bytes_max; }
    // Approximate number of bytes that a private staged commit has written so far.
    uint64_t private_bytes() const { return private_bytes_; }
    // Number of points written or deleted so far. A point counts once for each operation.
    uint64_t changed_points() const { return changed_points_; }
    void count_changed(uint64_t points) { changed_points_ += points; }
    // Counts the bytes of a payload that this request has already written and now changes again.
    // Returns the total, which the caller limits.
    uint64_t count_rewritten(uint64_t bytes) { return rewritten_bytes_ += bytes; }
    // The payloads that the filters of selections have read.
    uint64_t& filter_reads() { return filter_reads_; }
    snapshot::Services& services() { return services_; }
    storage::WriteBatch& batch() { return batch_; }

    base::Result<const snapshot::CollectionState*> find(std::string_view name) const {
        return state_.find(name);
    }
    // Returns the collection's shard, ready to be changed. Loads it if necessary.
    base::Result<StagedShard*> shard(const snapshot::CollectionState& collection);

    // Prepares source() for a filter, or for any read if `filter` is null. The time depends on the
    // changes since the last call, not on earlier ones.
    base::Status prepare_reads(StagedShard& shard, const query::Filter* filter);
    // Reads a shard with the changes staged so far. For rows with drafts, see prepare_reads().
    snapshot::ShardSnapshot source(const StagedShard& shard) const {
        return source(*shard.collection, *shard.state);
    }
    snapshot::ShardSnapshot source(const snapshot::Collection& collection,
                                   const snapshot::ShardState& state) const {
        return {services_, collection, state, keys_, stop_};
    }
    // Returns the row of a point, or nullopt if the point does not exist.
    base::Result<std::optional<uint32_t>> find_row(const StagedShard& shard,
                                                   const payload::PointId& id);
    // Assigns a row to a new point. Fails with Code::full if no row is free.
    base::Result<uint32_t> insert(StagedShard& shard, const payload::PointId& id);
    void remove(StagedShard& shard, uint32_t row);
    // Removes a garbage-collected row from the rows that the store lists for an id. Keeps the row
    // if it was assigned to the same id again after version `created_max`.
    base::Status forget_row(storage::ShardKey shard, const payload::PointId& id, uint32_t row,
                            uint64_t created_max);
    // Records that the shard no longer needs a log file: its vectors there are in vector files too,
    // or deleted.
    void release_log(uint64_t file_number, storage::ShardKey shard) {
        released_logs_.emplace_back(file_number, shard);
    }
    // Records that a collection was deleted, so that garbage collection removes its data.
    void delete_collection(uint32_t number) { deleted_collections_.push_back(number); }
    const std::vector<uint32_t>& deleted_collections() const { return deleted_collections_; }
    // Writes the payload of a point. Fails if it is malformed, because it could not be read again.
    base::Status put_point(StagedShard& shard, uint32_t row, std::string_view payload,
                           bool inserted);
    // Changes a payload that this commit has written before. It is encoded as late as possible. The
    // caller must add the changed keys to `shard.unwritten` before the next filter.
    base::Status put_draft(StagedShard& shard, uint32_t row, payload::PayloadDraft draft);
    base::Status write_drafts(StagedShard& shard);
    // Adds a vector of the row to the in-memory segment and returns the memory for its stored form
    // of `size_bytes` bytes, which the caller must fill in immediately.
    uint8_t* put_vector(StagedShard& shard, uint32_t vector, uint32_t row, uint32_t size_bytes);
    void remove_vector(StagedShard& shard, uint32_t vector, uint32_t row);

    // Limits the size of the batch. A commit that runs alone writes a large batch to the store and
    // continues with an empty one. In a shared group, a large batch fails with Code::cancelled, and
    // the commit queue runs the change again alone. For a transaction, checks the limit given to
    // make_private().
    base::Status maybe_spill();
    // Completes the staged commit: updates payload indexes, creates the next version of each
    // changed shard, adds the shards to the state and collects the vectors to be written.
    base::Status seal();

    // The following are for CommitGroup, after seal(). writes() and the changes in record() list
    // the shards in the same order. record() omits shards without changed points.
    const std::vector<VectorWrite>& writes() const { return writes_; }
    uint64_t vector_bytes() const { return vector_bytes_; }  // total of writes()
    storage::CommitRecord& record() { return record_; }
    const storage::CommitRecord& record() const { return record_; }
    snapshot::KeyOverlay& keys() { return keys_; }
    const std::vector<std::pair<uint64_t, storage::ShardKey>>& released_logs() const {
        return released_logs_;
    }
    std::map<storage::ShardKey, StagedShard>& shards() { return shards_; }
    const std::map<storage::ShardKey, StagedShard>& shards() const { return shards_; }
    // Sets where maybe_spill() puts the undo record when it writes a part of the commit to the
    // store. Without such a write, `report` stays empty.
    void report_spill_to(std::optional<storage::UndoRecord>* report) { spilled_ = report; }
    // Sets whether the commit is, or may be, in the store. If not, the destructor deletes the files
    // that it created.
    void keep(bool kept) { kept_ = kept; }
    // Registers a file that this commit created.
    void add_file(uint64_t file_number) { files_.push_back(file_number); }
    const std::vector<uint64_t>& files() const { return files_; }
    // Registers a file that no record refers to after this commit. The commit is then always
    // synced. After it, the caller must delete the file with FileTable::delete_when_unused().
    void delete_file(uint64_t file_number) { deleted_files_.push_back(file_number); }
    const std::vector<uint64_t>& deleted_files() const { return deleted_files_; }

  private:
    base::Status write_point(StagedShard& shard, uint32_t row, std::string_view payload,
                             bool inserted);
    base::Status write_excerpts(StagedShard& shard, const query::Filter& filter);
    std::optional<uint32_t> take_row(snapshot::ShardState& state) const;
    // Returns true if the key of an id is greater than all id keys of the shard. This is common for
    // new ids and makes a lookup in the store unnecessary.
    bool is_beyond_last(const StagedShard& shard, const std::string& key);
    void find_last_id_key(const StagedShard& shard);
    base::Status seal_vectors(StagedShard& shard, ChangeHash& hash);
    base::Status index_payloads(StagedShard& shard);
    void create_version(StagedShard& shard, ChangeHash& hash);
    storage::UndoRecord undo_record() const;

    snapshot::Services& services_;
    snapshot::DatabaseState state_;
    const uint64_t commit_;
    const bool alone_;
    index::StopToken stop_;
    WriteOrigin origin_;
    const uint64_t writer_ = base::next_writer();
    bool is_commit_ = false, kept_ = false;
    std::optional<uint64_t> private_bytes_max_;
    uint64_t private_bytes_ = 0;
    uint64_t changed_points_ = 0, rewritten_bytes_ = 0, filter_reads_ = 0, wall_ms_ = 0;
    std::optional<storage::UndoRecord>* spilled_ = nullptr;
    size_t undo_shards_ = 0;  // number of shards in the stored undo record
    storage::WriteBatch batch_;
    snapshot::KeyOverlay keys_;
    uint32_t ids_asked_for_ = 0;
    std::map<storage::ShardKey, StagedShard> shards_;
    std::vector<VectorWrite> writes_;
    uint64_t vector_bytes_ = 0;
    storage::CommitRecord record_;
    std::vector<uint64_t> files_, deleted_files_;
    std::vector<uint32_t> deleted_collections_;
    std::vector<std::pair<uint64_t, storage::ShardKey>> released_logs_;
};

// Deletes the keys that a large commit left in the store because it was not completed.
base::Status clean_unfinished(storage::Store& store, const storage::UndoRecord& undo);

}  // namespace grape::engine::commit
