// Replica: one member of a group on this node. It runs the attempts of calls, has committed entries
// applied, compacts the log, and has the data fetched if the log cannot bring it up to date.
//
// The data is independent of the log: it is always the result of committed entries, but may include
// more of them than the log has.
// Invariants: the log is compacted only up to an index that the data durably includes. An entry is
// applied only when it is committed and durable here.
// Not thread-safe: belongs to its node.
#pragma once

#include <list>

#include "net/cluster/events.h"
#include "net/cluster/recent_calls.h"
#include "net/raft/group.h"

namespace grape::net::cluster {

struct LogLimits {
    uint64_t kept_bytes = 2u << 20;  // of applied entries in each log, for replicas that lag
    // Of all logs of a node, beyond the 2 * `kept_bytes` that each one may always have. Up to this,
    // a leader keeps all entries that a member still needs.
    uint64_t total_bytes = 256u << 20;
    uint64_t unapplied_bytes = 64u << 20;      // in one log; beyond this, writes must wait
    uint64_t copied_bytes_per_s = 100u << 20;  // the expected speed of a fetch
};

// See sleep.h.
enum class Rest : uint8_t {
    awake,
    orphaned,  // awake, because its leader may be gone
    drowsy,    // a quiet leader whose followers do not all sleep yet
    asleep,
};

class Replica {
  public:
    // `applied` is the last index that the data durably includes. `out` must outlive this object.
    Replica(GroupId id, raft::Group group, uint64_t applied, const LogLimits& limits, Effects& out);

    // An event consists of begin(), calls of other functions, and finish().
    void begin(uint64_t now_ms);
    void finish();

    void tick();
    void receive(raft::Message message);
    void attempt(NodeId from, const Attempt& attempt);
    void handle(const Applied& event);
    void handle(const Synced& event);
    void handle(Answered event);
    void handle(const Measured& event) { measured_ = event.measurement; }
    void handle(const Stalled& event) { is_stalled_ = event.is_stalled; }
    void handle(const Halved& event) { halved_ = event; }
    // Compacts the log up to the index, or as far as that is possible yet.
    void handle(const Forget& event) { compact(event.index, 0); }
    // Slows writes down, so that the log stays within this size while a member fetches the data.
    // The copy would otherwise be too old when it arrives. 0 ends that. It pauses while
    // `progress` stays the same.
    void pace_writes(uint64_t log_bytes_max, uint64_t progress);
    // Compacts the log even if other members still need its entries.
    void shrink_log();
    void set_rest(Rest rest);
    // For the child of a split: its data will soon be on this node.
    void expect_fork();
    // Names the arbiter of the group, or none. An arbiter has no data: its entries count as applied
    // at once. It may become an ordinary replica, but not the reverse.
    void set_arbiter(ReplicaId arbiter);
    // Must be called with each catalogue.
    void note_plan(const Shard& shard);
    // For an arbiter: the other replicas have applied the entries up to this one.
    void set_unneeded(uint64_t index) { unneeded_ = index; }
    // Fetches the data of a replica that has got further, if this one has long been stalled.
    void overtake(NodeId source);
    // Marks the data as *faulty*: it is not the result of the log. The replica still votes.
    void distrust() { is_faulty_ = true; }
    // `sound` are the other voters that are not known to be faulty. While there are any, a faulty
    // replica answers no reads, and tries to renew its data from one of those that are `alive`.
    void set_sound(const Replicas& sound, const Replicas& alive);
    void handle(const Used& event);

    raft::Group& group() { return group_; }
    const raft::Group& group() const { return group_; }
    uint64_t log_bytes() const { return group_.log().bytes_after(0); }
    bool is_stalled() const { return is_stalled_; }
    ReplicaId arbiter() const { return arbiter_; }
    bool is_arbiter() const { return arbiter_ == group_.id(); }
    // A start deletes data that has no log.
    bool has_data() const {
        return !is_arbiter() && group_.is_durable() && applied_ >= group_.log().snapshot().index;
    }
    // Returns for how long committed entries have waited without any being applied.
    uint64_t stuck_ms() const { return now_ms_ - progressed_ms_; }
    bool is_faulty() const { return is_faulty_; }
    bool refuses_reads() const { return is_faulty_ && has_sound_voter_; }
    const Measurement& measured() const { return measured_; }
    // Returns whether the log has not changed for a while, and nothing waits for a tick.
    bool is_idle() const;
    bool is_asleep() const { return rest_ == Rest::asleep; }
    bool is_quiet() const { return rest_ >= Rest::drowsy; }
    // Returns whether it must be woken at once, whatever other nodes have reported.
    bool is_disturbed(uint64_t now_ms) const;
    ReplicaReport report() const;

  private:
    struct Waiting {
        NodeId from = 0;
        Attempt attempt;
        uint64_t index = 0;   // that it waits for
        uint64_t ticket = 0;  // of a read, until it is confirmed
        uint64_t end_ms = 0;
    };

    struct Reading {
        NodeId from = 0;
        uint64_t index = 0;  // that was applied when it began
        Answer::Kind kind = Answer::Kind::done;
    };

    uint64_t now_ms() const { return now_ms_; }
    ReplicaKey key() const { return {id_, group_.id()}; }
    uint64_t expected_copy_ms() const;
    bool is_pacing() const;
    bool has_room_for_write() const;
    void charge_write(uint64_t bytes);
    void start_write(NodeId from, const Attempt& attempt);
    void cancel_read(CallId call);
    void start_read(NodeId from, const Attempt& attempt);
    void look_at_data(NodeId from, const Attempt& attempt);
    // These two return false if the call must go on waiting.
    bool continue_write(const Waiting& write);
    bool continue_read(Waiting& read);
    void answer(NodeId to, CallId call, Answer::Kind kind, uint64_t index = 0,
                raft::Data result = nullptr);
    bool may_refuse_for_split() const { return is_frozen_ || last_step_index_ > applied_; }
    void note_entries(uint64_t first_index, std::span<const raft::Entry> entries);
    bool is_stored_by_all(uint64_t index) const;
    void take_changes();
    void start_applying();
    void fetch(NodeId preferred);
    void compact(uint64_t index_max, uint64_t kept_bytes);

    const GroupId id_;
    raft::Group group_;
    const LogLimits limits_;
    Effects& out_;
    uint64_t now_ms_, changed_ms_, progressed_ms_;
    uint64_t slept_ms_ = 0;  // the clock of the group is behind by this much
    Rest rest_ = Rest::awake;
    RecentCalls calls_;
    // Indexes: the last one that was passed to a job, that was applied, and that is durably so.
    uint64_t dispatched_, applied_, synced_;
    const uint64_t first_applied_;
    // Clients may have seen this entry in data that is gone: that of an earlier process, from
    // before a renewal, or of a replica that has left.
    uint64_t once_shown_;
    std::optional<uint64_t> settled_epoch_;  // missing while the shard moves
    ReplicaId arbiter_ = 0;
    uint64_t unneeded_ = 0, next_overtake_ms_ = 0;
    uint64_t last_step_index_ = 0;  // no step of a split is in the log after it
    bool is_frozen_ = true;         // or it is not known
    Halved halved_;
    bool is_syncing_ = false, is_fetching_ = false, is_stalled_ = false;
    bool is_faulty_ = false, has_sound_voter_ = true, is_renewing_ = false;
    uint64_t fetches_ = 0, next_fetch_ms_ = 0;
    uint64_t fork_expected_until_ms_ = 0, busy_us_ = 0, fetched_bytes_ = 0;
    uint64_t announced_ = 0;  // the last commit index that the members were told at once
    uint64_t paced_bytes_ = 0, next_write_us_ = 0, copy_progress_ = 0, copy_moved_ms_ = 0;
    uint32_t failed_pacings_ = 0;  // after which the log had to be compacted all the same
    uint64_t outrun_ms_ = 0;       // when that last happened
    std::list<Waiting> writes_, reads_;
    std::map<CallId, Reading> running_reads_;
    std::vector<CallId> cancelled_;  // the last ones; a large attempt can arrive after its end
    Measurement measured_;
};

}  // namespace grape::net::cluster
