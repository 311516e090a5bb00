// ArchiveKeeper: the thread that chooses which replicas of this node send their shards to the
// archive of the cluster (core/engine/cluster_archive.h). On one node it also sends the list of the
// collections, and deletes the parts that no moment needs.
//
// Each writer has a part of its own, so two of them at once only cost space. That is why the nodes
// choose by their own views, without agreeing.
// Thread-safe, except that one thread calls start() and stop().
#pragma once

#include "core/engine/archive/address.h"
#include "net/cluster/gateway/leader_notes.h"
#include "net/cluster/gateway/temporary.h"

namespace grape::net::cluster::gateway {

class ArchiveKeeper {
  public:
    // `host` must outlive this object.
    explicit ArchiveKeeper(host::Host& host) : host_(host) {}
    ~ArchiveKeeper() { stop(); }

    // Must be called before the host starts. Opens no connection.
    base::Status read_address();
    // Does nothing if the node has no archive.
    base::Status start();
    // Must be called after the host has stopped, which ends the calls of the thread.
    void stop();
    // Returns the worst of the parts that this node writes, or nothing without an archive.
    std::optional<engine::archive::Progress> progress() const;

  private:
    // What this node does for one group.
    struct Duty {
        uint64_t needed_ms = 0;  // when the replicas before this one were last unable; 0: never
        uint64_t since_ms = 0;   // when it was chosen; 0: it is not
        uint64_t due_index = 0;  // it must have applied this entry before it begins
        uint64_t next_attempt_ms = 0;
        // What this replica had applied at `marked_ms`, and at the mark before.
        uint64_t marked_ms = 0, marked_index = 0, old_index = 0;
    };

    void run();
    base::Status step(engine::archive::Progress& sum);
    base::Status claim();
    void note_own_failure(const engine::archive::Progress& sum);
    void watch_store(const View& view);
    bool can_archive(const View& view, GroupId group, ReplicaId replica,
                     uint64_t applied_min) const;
    bool is_chosen(const View& view, GroupId group);
    base::Status follow_shard(const View& view, GroupId group, engine::archive::Progress& sum);
    base::Status follow_list();
    base::Status check_parts();
    base::Status expire_parts();
    storage::objects::Stop within(uint64_t wait_ms) const;

    host::Host& host_;
    engine::archive::Address address_;
    std::atomic<bool> is_stopping_ = false;
    host::Mailbox<bool> closing_;
    base::Thread thread_;
    // Only the thread uses these.
    base::Status claimed_;
    uint64_t claimed_ms_ = 0, next_expiry_ms_ = 0, listed_index_ = 0;
    bool has_claimed_ = false;
    // Since when this node has sent nothing although it should, and since when it has reached the
    // store while another fails to. 0: that is not so.
    uint64_t stuck_ms_ = 0, reached_ms_ = 0;
    uint64_t sent_bytes_ = 0, expired_ms_ = 0;  // at the last round, and at the last expiry
    LeaderNotes notes_{host_, address_};
    base::Status noted_;
    uint64_t next_check_ms_ = 0;
    std::set<GroupId> missing_;  // the shards without a part at the last check
    base::Status checked_;
    std::map<GroupId, Duty> duties_;
    std::optional<Temporary> list_;
    std::string list_part_;
    std::map<uint64_t, std::string> listed_;  // the payloads of its points
    mutable base::Mutex mutex_;
    engine::archive::Progress progress_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::net::cluster::gateway
