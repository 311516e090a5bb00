// Shards: the data of all replicas of a node, and the threads that run the jobs on it.
//
// If an entry cannot be applied, only its replica waits and tries again. All replicas of the shard
// usually fail in the same way, so stopping the node would stop the whole cluster.
// Thread-safe, except that one thread calls open() and stop(), and one at a time calls start(),
// start_short_reads(), follow_splits() and halves_of().
#pragma once

#include <deque>

#include "core/base/path.h"
#include "net/cluster/host/options.h"
#include "net/cluster/host/questions.h"
#include "net/cluster/host/shard_data.h"

namespace grape::net::cluster::host {

class Shards {
  public:
    // `answer` gets the ends of most reads, and `report` all other events. Everything must outlive
    // this object.
    Shards(const Options& options, link::Network& network, std::function<void(Event)> report,
           std::function<void(std::vector<Answered>)> answer);

    // Opens the replicas that have a log, fills in `stored.applied`, and deletes all other data.
    base::Status open(StoredNode& stored);
    // Ends the transfers, reads and erasures. Must be called before the network stops.
    void interrupt();
    // Waits for the running jobs, and closes the databases.
    base::Status stop();

    // Must be called with each new catalogue, before the jobs that follow from it.
    void follow(std::shared_ptr<const Catalogue> catalogue, NodeId self);
    void start(Job job, const Catalogue& catalogue);
    // Must be called after the jobs of a step: short reads wait for this.
    void start_short_reads();
    // Begins, repeats and ends the copies for splits. Must be called regularly.
    void follow_splits(const View& view);
    Halved halves_of(ReplicaKey parent) const;
    // Deletes the data. No further jobs may follow for this replica.
    void drop(ReplicaId replica);
    // Before the node runs: moves the data to the folder `unused`, and forgets the replica.
    base::Status set_aside(ReplicaId replica);
    // Reports the measurement if it may have changed, and the command for expired points.
    void inspect(ReplicaKey key, bool looks_for_expired);
    // As in ShardData.
    void set_archived(ReplicaKey key, bool is_wanted);
    // Repeats the failed jobs whose pause is over. Must be called regularly.
    void resume();
    // Returns an error while the last apply or fetch of the replica has failed.
    base::Status failure_of(ReplicaId replica) const;
    // Ends the fetches from nodes that have long been silent. Must be called regularly.
    void leave_silent_sources(const View& view);
    // As in ReplicaReport.
    uint64_t fetched_bytes(ReplicaId replica) const;
    // Returns the failed background tasks of all replicas that this process has had.
    uint64_t background_failures() const;
    // Returns an error if the disk is too full for new writes.
    base::Status check_disk() const;
    // Fetches a copy of a shard, as fetch_copy() does. An error of `on_part` ends that.
    base::Result<uint64_t> download(link::Conversation& source, const AskForCopy& wanted,
                                    const base::Path& directory,
                                    const std::function<base::Status(size_t bytes)>& on_part = {});
    // Deletes what interrupted fetches have left, unless they are being continued.
    void delete_unfinished();
    // Returns null if there is no such replica.
    std::shared_ptr<const ShardData> find(ReplicaId replica) const;
    // Returns the replicas that have data, including those that are being deleted.
    std::vector<ReplicaId> replicas() const;
    // Returns a number that changes when a fetch begins or ends, and when the process starts.
    uint64_t fetch_mark() const { return fetch_mark_; }
    // Returns a new path for temporary files.
    base::Path scratch_path();
    MemoryShares& memory() { return memory_; }

  private:
    static constexpr uint32_t kHalvingsMax = 2;

    // Runs the work for one replica in order, and on one thread at a time.
    struct Lane {
        Lane(base::Path directory, Surroundings node)
            : data(std::move(directory), std::move(node)) {}

        ShardData data;
        uint64_t measured_index = 0;
        std::atomic<bool> is_dropped = false;
        std::atomic<bool> is_renewing = false;  // its last fetch is a job of the kind `renew`
        bool has_applied = false;               // its last job has succeeded, in this process
        bool must_reopen = false;               // a failure may have made the database read-only
        uint32_t failures = 0;                  // of the current job
        uint64_t pause_ms = 0;                  // set by work that must be repeated
        std::shared_ptr<Half> half;             // while the data is an incomplete half of a split
        uint64_t half_synced_ms = 0;
        std::atomic<bool> has_unfinished = false;  // an interrupted fetch may have left files
        std::atomic<uint64_t> patience_ms = 0;     // until then, fetches stay with `source`
        std::atomic<uint64_t> fetched_bytes = 0;
        std::atomic<bool> is_source_silent = false;
        // The rest is under the mutex. The first work is running, or paused until `resume_ms`.
        std::deque<std::function<base::Status()>> work;
        std::optional<uint64_t> resume_ms;
        base::Status apply_failure, fetch_failure;
        base::Path copy;  // a fetched directory that waits for install_copy(), or empty
        uint64_t copy_index = 0;
        NodeId source = 0;
        bool is_fetching = false;
        std::map<CallId, std::shared_ptr<std::atomic<bool>>> reads;  // true: it is cancelled
    };
    using LanePointer = std::shared_ptr<Lane>;
    struct Read {
        LanePointer lane;
        Job job;
        std::shared_ptr<std::atomic<bool>> cancelled;
    };
    // The heir and the child of a replica.
    struct Split {
        ReplicaId parent = 0;
        std::array<ReplicaKey, 2> keys;
        std::array<std::shared_ptr<Half>, 2> halves;
        std::array<bool, 2> is_taken = {};  // its replica has been told that the half is complete
        uint64_t again_ms = 0;  // unless 0, they have failed, and are made again at this time
        uint32_t failures = 0;
    };

    LanePointer lane_of(ReplicaId replica);
    LanePointer find_lane(ReplicaId replica) const;
    Surroundings surroundings_of(ReplicaId replica) GRAPE_REQUIRES(mutex_);
    // `change` may close and open the data.
    void reopen(ReplicaId replica, std::function<base::Status(ShardData&)> change);
    void enqueue(const LanePointer& lane, std::function<base::Status()> work);
    void run_next(const LanePointer& lane);
    void schedule(const LanePointer& lane) GRAPE_REQUIRES(mutex_);
    void apply(Lane& lane, const Job& job);
    base::Status apply_again(Lane& lane, const Job& job, std::vector<raft::Data>& results);
    void pause(Lane& lane, ReplicaId replica, const base::Status& failure, uint64_t pause_ms);
    base::Path attempts_path(ReplicaId replica) const;
    // shard_reads.cc
    void start_read(const LanePointer& lane, Job job);
    void submit_reads(const std::vector<Read>& reads);
    void run_reads(const std::vector<Read>& reads);
    Answered end_read(const Read& read, raft::Data result);
    // shard_copies.cc
    void fork(ReplicaId parent, GroupId child);
    // Returns false if this node has no copy for the group.
    bool take_fork(const LanePointer& lane, ReplicaKey key);
    void delete_old_forks(const View& view);
    bool should_halve_again(Split& split) const;
    void halve(const View& view, GroupId group);
    void place_half(const base::Path& copy, bool has_graphs, const std::shared_ptr<Half>& half,
                    const LanePointer& lane, ReplicaKey key);
    void schedule_half(const LanePointer& lane, ReplicaKey key);
    base::Status continue_half(const LanePointer& lane, ReplicaKey key);
    bool take_half(const LanePointer& lane, const Job& job);
    void start_fetch(const LanePointer& lane, const Job& job, const Catalogue& catalogue);
    void fetch(const LanePointer& lane, ReplicaKey key, uint64_t cluster_id,
               const std::string& address);
    base::Path unfinished_path(ReplicaId replica) const;
    void delete_unfinished(Lane& lane, ReplicaId replica);
    base::Status install_copy(Lane& lane, ReplicaKey key);
    // `index` is 0 if the fetch has brought no data.
    void end_fetch(Lane& lane, ReplicaKey key, uint64_t index);
    base::Status pace(size_t bytes);

    const Options& options_;
    link::Network& network_;
    const std::function<void(Event)> report_;
    const std::function<void(std::vector<Answered>)> answer_;
    MemoryShares memory_{options_.memory_bytes_max};
    std::atomic<bool> is_stopping_ = false;
    std::atomic<uint64_t> scratches_ = 0, fetch_mark_ = 0, impatient_until_ms_ = 0;
    mutable std::atomic<uint64_t> background_failures_ = 0;
    mutable base::Mutex mutex_;
    std::map<ReplicaId, LanePointer> lanes_ GRAPE_GUARDED_BY(mutex_);
    std::shared_ptr<const Catalogue> catalogue_ GRAPE_GUARDED_BY(mutex_);
    // By child: the copy of its parent, and the last entry in it.
    std::map<GroupId, std::pair<base::Path, uint64_t>> forks_ GRAPE_GUARDED_BY(mutex_);
    uint64_t paced_until_us_ GRAPE_GUARDED_BY(mutex_) = 0;
    std::map<GroupId, Split> splits_;  // by parent
    std::vector<Read> short_reads_;
    base::ThreadPool applying_, reading_, fetching_, halving_;
};

}  // namespace grape::net::cluster::host
