// Group: one replica's part in the consensus of its group. libraft makes the decisions of Raft.
// This class keeps the log, guards against the library's defects (G1 to G12 in docs/design/0016),
// and confirms commit indexes for linearizable reads. It does no I/O and reads no clock: the owner
// passes events in, and takes messages and changes of the log out.
//
// Invariants:
//  1. No message leaves while a new term or vote is not durable.
//  2. commit() never decreases, and the log has all entries between its snapshot and commit().
//  3. The entries up to commit() were committed in the current term or an earlier one.
// Not thread-safe.
#pragma once

#include <map>
#include <utility>

#include "net/raft/log.h"
#include "net/raft/shim.h"

namespace grape::net::raft {

inline constexpr uint64_t kElectionMs = 1000;  // a follower waits for one to two times as long
inline constexpr uint64_t kHeartbeatMs = 150;

class Group {
  public:
    // If `is_new`, `stored` is not durable yet. `seed` must differ from that of earlier starts.
    Group(ReplicaId id, StoredLog stored, bool is_new, uint64_t seed, uint64_t now_ms);

    // Sets the time of the following calls. It must never decrease.
    void set_time(uint64_t now_ms);
    // Must be called several times per heartbeat.
    void tick();
    // Ignores invalid messages. For `install`, the state of the replica must be durable up to the
    // snapshot, unless has_entry() is true for it.
    void receive(Message message);
    // Reports that the changes up to this number are durable.
    void stored(uint64_t number);
    void campaign();
    // Removes the entries up to `index`. They must be committed, stored, and durably applied.
    void compact(uint64_t index);

    // For the leader. append() requires can_append(), and returns the index of the entry.
    bool can_append() const { return is_leader() && successor_ == 0 && !state_.is_transferring; }
    uint64_t append(uint64_t call, Data command);
    // change() requires can_change(). It may add, remove or promote one other member.
    bool can_change() const;
    void change(Configuration configuration);
    // Tries to make one of these voters the leader. Nothing can be appended meanwhile, so it does
    // nothing soon after an earlier try.
    void hand_over(std::span<const ReplicaId> successors);
    // Sends the commit index to all members now, and not with the next heartbeat.
    void announce_commit();
    uint64_t match_index(ReplicaId id) const { return shim_match_index(shim_.get(), id); }
    bool is_responsive(ReplicaId id) const;

    // Returns a ticket for a linearizable read. When confirmed_ticket() has reached it, the read
    // may use any state that includes confirmed_index().
    uint64_t request_read();
    uint64_t confirmed_ticket() const { return confirmed_round_; }
    uint64_t confirmed_index() const { return confirmed_index_; }

    ReplicaId id() const { return id_; }
    uint64_t now_ms() const { return now_ms_; }
    const Log& log() const { return log_; }
    bool has_entry(uint64_t index, uint64_t term) const;
    uint64_t term() const { return state_.term; }
    uint64_t commit() const { return commit_; }
    uint64_t stored_index() const { return stored_index_; }
    // Returns whether the log exists on disk.
    bool is_durable() const { return !is_new_ || stored_change_ != 0; }
    bool is_leader() const { return state_.role == SHIM_LEADER; }
    bool is_installing() const { return install_change_ != 0; }
    // Returns 0 if no leader has been heard from recently.
    ReplicaId leader() const;

    std::vector<LogChange> take_changes() { return std::exchange(changes_, {}); }
    std::vector<Message> take_messages();
    // Returns the members that this leader has found to lack entries which they had stored.
    std::vector<ReplicaId> take_outdated() { return std::exchange(outdated_, {}); }

  private:
    struct Follower {
        uint64_t responsive_until_ms = 0;
        uint64_t sent_index = 0;    // of the last entry that was sent since its last rejection
        uint64_t probed_round = 0;  // the last one that it has answered
        // Its unanswered `ask_commit`, and the ticket of the leader for it. 0: none.
        uint64_t asked_round = 0, ticket = 0;
        // Since its last success: how often and since when it has denied entries that it had.
        uint64_t denials = 0, denying_since_ms = 0;
    };

    // group.cc
    void take(const shim_update& update, std::span<const Entry> entries = {},
              const Snapshot* snapshot = nullptr);
    void write_entries(uint64_t first_index, std::span<const Entry> entries);
    void install(const Snapshot& snapshot);
    uint64_t store(LogChange change, bool with_header);
    void send_prepared(const shim_message& prepared);
    void send_entries(Message message, size_t count);
    void send(Message message);
    void submit(Entry entry);
    void commit_configuration();
    void watch_disk();
    void settle();
    // group_receive.cc
    void step(const Message& message);
    void receive_append(Message message);
    void receive_part(const Message& part);
    void receive_append_result(Message message);
    void note_denial(ReplicaId id);
    bool follow(const Message& message);
    // group_reads.cc
    void receive_for_reads(const Message& message);
    void advance_reads();
    void confirm_to(ReplicaId follower, uint64_t round);
    void probe(bool asks_all);
    uint64_t round_of_majority() const;

    bool is_ready() const { return is_leader() && log_.term_at(commit_) == state_.term; }

    const ReplicaId id_;
    const bool is_new_;
    std::unique_ptr<shim, void (*)(shim*)> shim_;
    shim_state state_ = {};
    Log log_;
    uint64_t now_ms_;
    uint64_t commit_, stored_index_ = 0;
    uint64_t committed_configuration_ = 0;  // the last index that libraft knows to be committed
    ReplicaId leader_ = 0;
    uint64_t leader_heard_ms_ = 0;
    std::map<ReplicaId, Follower> followers_;  // only while this replica leads
    ReplicaId successor_ = 0;
    uint64_t hand_over_end_ms_ = 0;
    uint64_t disk_ok_ms_ = 0;  // when the disk last made progress, or delayed no committed entry

    // Numbers of changes: the last one, the last durable one, and those that something waits for.
    uint64_t last_change_ = 0, stored_change_ = 0, vote_change_ = 0, install_change_ = 0;
    std::deque<std::pair<uint64_t, uint64_t>> unstored_;  // number of a change, its last index

    // A round confirms the reads that were requested before it began.
    uint64_t round_, wanted_round_, confirmed_round_;
    uint64_t round_began_ms_ = 0, confirmed_index_ = 0;

    std::vector<LogChange> changes_;
    std::vector<Message> messages_;
    std::vector<ReplicaId> outdated_;
};

}  // namespace grape::net::raft
