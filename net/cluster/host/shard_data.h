// ShardData: the data of one replica of a shard. It is an ordinary database with one collection.
//
// Invariant: each entry of the log is exactly one commit, also if it has no command or is refused.
// So the last commit of the database is the last applied index, also after a crash and in a backup.
// Threads: the const functions are thread-safe. One thread at a time calls the others.
#pragma once

#include "core/base/mutex.h"
#include "core/base/path.h"
#include "core/engine/database.h"
#include "net/cluster/events.h"
#include "net/cluster/host/half.h"
#include "net/cluster/host/index_cost.h"
#include "net/cluster/host/memory_shares.h"
#include "net/cluster/host/shard_codec.h"
#include "net/cluster/ownership.h"

namespace grape::net::cluster::host {

// Returns Code::full if the disk does not have room for this many bytes, and for a reserve. The log
// of the node needs that: the node stops if it cannot write its log.
base::Status check_room(const base::Path& directory, uint64_t bytes);

// Runs a request that is not that of a client, so strict mode and the memory limit do not apply.
template <typename Body>
base::Result<reply::ReplyTo<Body>> run_internal(engine::Database& database, Body body) {
    GRAPE_ASSIGN(reply::Reply reply, database.execute({.body = std::move(body),
                                                       .write = {},
                                                       .is_internal = true,
                                                       .ignores_memory_limit = true}));
    return std::get<reply::ReplyTo<Body>>(std::move(reply.body));
}

// The member of `qdrant_settings` in which a replica keeps its Ownership.
inline constexpr std::string_view kOwnershipSetting = "ownership";
base::Result<Ownership> ownership_in(const request::CollectionConfig& config);

// What a replica needs of its node. The functions are thread-safe.
struct Surroundings {
    base::Logger logger;
    std::string key;
    uint64_t shards = 1;  // of the collection or shard key; indexes begin at a part of their size
    std::function<void(raft::Data)> propose;  // a write for the log of this shard
    std::function<void(GroupId child)> fork;  // must copy the data as it is now
    MemoryShares* memory = nullptr;
    bool is_random_part = false;  // as in engine::snapshot::Sizes
    std::string archive = {};     // of the cluster; may be empty
    // Of the node: until then, closing does not wait for the archive, because it has been slow.
    std::atomic<uint64_t>* impatient_until_ms = nullptr;
};

// A state of a replica that can be copied while this object exists and the database stays open.
struct KeptCommit {
    std::shared_ptr<engine::Database> database;
    uint64_t index = 0;
};

// For a node without an archive: fails if one of its replicas has sent to one, unless the operator
// has turned it off.
base::Status forget_archive(const Options& options);

class ShardData {
  public:
    ShardData(base::Path directory, Surroundings node)
        : directory_(std::move(directory)), node_(std::move(node)) {}

    // Opens the database, or creates an empty one, unless it is open.
    base::Status open();
    base::Status close();
    // Closes the database and deletes it. It is first moved to `trash`, which must not exist.
    base::Status remove(const base::Path& trash);
    // Opens the database again if its share of the memory has changed.
    base::Status fit_memory();
    // Opens it again if it must begin or cease to write a part of the archive. A failure of the
    // archive is no error, but archive_failure() returns it.
    base::Status set_archived(GroupId group, bool is_wanted);
    base::Status archive_failure() const;
    // A replica that has just been loaded may turn out to be faulty, so it sends nothing until
    // this.
    void allow_sending(bool is_allowed) const { steering_->may_send = is_allowed; }
    uint64_t applied() const { return applied_; }
    // The entries after this one have changed no data. It stays readable when the replica is gone.
    std::shared_ptr<const std::atomic<uint64_t>> last_write() const { return last_write_; }
    // A refused command is only a result. After an error, the job can be repeated if the database
    // is closed first. Adds the result of each entry, up to the one that has failed.
    base::Status apply(const Job& job, std::vector<raft::Data>& results);
    base::Status sync();
    // Returns whether a split makes the data refuse writes.
    bool is_frozen() const;
    // Returns the state from which the halves must be copied. They get all later entries.
    base::Result<std::shared_ptr<const KeptCommit>> begin_halves(
        const std::array<std::shared_ptr<Half>, 2>& halves);
    // For the data of a half.
    base::Status repeat(const Half& half, const Half::Change& change);
    // Checks a copy of another replica, which nothing else uses. Returns its last applied index.
    base::Result<uint64_t> check_copy(const base::Path& directory) const;
    // Compacts the copy for a half, builds its graphs and loads its files, unless that takes too
    // long. Its first requests would otherwise compete with this work.
    base::Status settle_copy(const base::Path& directory, const Half& half, bool has_graphs) const;
    bool has_graphs() const;
    // Moves such a copy into the place of the database.
    base::Status replace(const base::Path& copy, const base::Path& trash);

    // Returns nothing if the collection does not exist yet. While entries are being applied, the
    // index and the hash are those of an earlier one, which the other replicas choose too.
    std::optional<Measurement> measure();
    // Returns a command that deletes expired points, or null if there are none.
    raft::Data find_expired();

    // These run a read or a check. They return nothing if this replica cannot answer, but another
    // one may. The status is Code::retry if a split has made the sender's catalogue out of date.
    // Unless `budget_us` is 0, they also return nothing for a read that needs more time.
    raft::Data read(std::string_view request, const std::atomic<bool>* cancelled,
                    uint64_t budget_us) const;
    std::optional<ShardReply> read(const request::Request& request, bool is_check,
                                   const std::atomic<bool>* cancelled = nullptr,
                                   uint64_t budget_us = 0) const;
    // While this is set, the replica answers no reads and makes no copies (Replica::distrust()).
    void set_shunned(bool is_shunned) const;
    // Returns whether this data has ever been shunned, also in an earlier process.
    bool was_shunned() const { return base::exists(directory_ / ".faulty"); }
    // Returns the time of its reads and writes since the last call.
    uint64_t take_busy_us() const { return busy_us_.exchange(0); }
    // Returns the failures of background tasks since the last call.
    uint64_t take_background_failures() const;
    // Returns whether the last read was short.
    bool reads_quickly(uint64_t us_max = 1000) const { return read_us_ < us_max; }
    // Returns the last entry that reads can see, or nothing if the database is closed.
    std::optional<uint64_t> visible_index() const;
    base::Result<std::shared_ptr<const KeptCommit>> keep_commit() const;
    // Returns Code::full instead of using the reserve of the disk. With `half`, copies only its
    // points.
    base::Status back_up(const base::Path& path, const KeptCommit* kept = nullptr,
                         const Half* half = nullptr) const;
    base::Status erase_deleted() const;
    // For a node that stops: back_up() and erase_deleted() end soon. If the second one runs, all
    // later reads fail.
    void interrupt() const;
    // Returns nothing if the database is closed.
    std::optional<engine::Health> health() const;

  private:
    struct Open {
        std::shared_ptr<engine::Database> database;
        std::string collection, ttl_field;
        std::vector<std::string> distance_vectors;
        Ownership ownership;
        IndexCost indexes;
    };

    std::shared_ptr<const Open> current() const;
    engine::OpenOptions open_options(const base::Path& directory) const;
    base::Status publish(std::shared_ptr<engine::Database> database);
    std::optional<Measurement> measure_now() const;
    base::Result<raft::Data> run(const raft::Entry& entry);
    base::Result<reply::Reply> write(std::string_view command, const request::Request& request);
    // shard_archive.cc
    base::Result<std::unique_ptr<engine::Database>> open_database(engine::OpenOptions options);
    base::Status close_database(engine::Database& database);
    void note_archive(const base::Status& outcome);
    // shard_split.cc
    base::Result<raft::Data> run(const SplitStep& step);
    base::Result<bool> trim(const SplitStep& step);
    void tell_halves(const raft::Entry& entry, const raft::Data& result);
    void end_halves(const base::Status& reason);
    // Returns the history hash, and bytes for comparing the settings.
    base::Result<std::pair<uint64_t, std::string>> summary() const;

    const base::Path directory_;
    const Surroundings node_;
    const std::shared_ptr<engine::archive::Steering> steering_ =
        std::make_shared<engine::archive::Steering>(false);
    uint64_t applied_ = 0, memory_bytes_max_ = 0;
    const std::shared_ptr<std::atomic<uint64_t>> last_write_ =
        std::make_shared<std::atomic<uint64_t>>(0);
    std::optional<payload::PointId> trimmed_;  // all points before it belong to this shard
    std::vector<std::shared_ptr<Half>> halves_;
    mutable std::atomic<uint64_t> busy_us_ = 0, read_us_ = 0;
    // A checkpoint is the state after the first write whose `wall_ms` is in a later period.
    uint64_t period_ = 0, measured_index_ = 0;
    std::optional<Measurement> checkpoint_;
    mutable std::atomic<bool> is_erasing_ = false, is_shunned_ = false, is_stopping_ = false;
    mutable base::Mutex mutex_;
    std::shared_ptr<const Open> open_ GRAPE_GUARDED_BY(mutex_);     // null: closed
    mutable uint64_t taken_failures_ GRAPE_GUARDED_BY(mutex_) = 0;  // of the open database
    base::Status archive_failure_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::net::cluster::host
