// Host: runs a Node with real time, disks and connections. One thread at a time passes the events
// to the node and hands its effects on, to the thread of the log, to the network and to the shards.
// To save waking its own thread, a thread that brings a call, a message or the result of a read
// does this if no other one is. Thread-safe, except that one thread calls start() and stop().
#pragma once

#include "core/base/path.h"
#include "core/base/thread.h"
#include "net/cluster/host/journal.h"
#include "net/cluster/host/locator.h"
#include "net/cluster/host/log_store.h"
#include "net/cluster/host/mailbox.h"
#include "net/cluster/host/meter.h"
#include "net/cluster/host/shards.h"
#include "net/cluster/host/write_gate.h"
#include "net/cluster/large_writes.h"
#include "net/cluster/link/spans.h"
#include "net/cluster/repair/own_tasks.h"
#include "net/cluster/revival.h"

namespace grape::net::cluster::host {

// The request for which calls run.
struct Client {
    const std::atomic<bool>* cancelled = nullptr;  // if another thread sets it, the reads end
    trace::Context span = {};
};

class Host {
  public:
    explicit Host(Options options);
    ~Host() { static_cast<void>(stop()); }

    // Returns whether a node has used the directory before.
    static bool is_node_directory(const base::Path& directory);
    // At the first start, waits until the node is a member of a cluster.
    base::Status start();
    // First hands the leaderships over, for at most a few seconds.
    base::Status stop();

    // Runs the calls at the same time, and returns their outcomes in the same order. Sets their
    // ids.
    std::vector<Outcome> run(std::vector<Call> calls, const Client& client = {});
    // Runs a command of the metadata group. The outcome has the status of the command. If it
    // succeeds, all nodes that can be reached have the new catalogue.
    Outcome change_catalogue(const Command& command, uint64_t timeout_ms);
    // Returns a number for the present moment. Later moments have higher ones.
    uint64_t mark() { return ++last_mark_; }
    // Returns whether view() is known to have all changes of the catalogue from before the mark.
    bool is_current(uint64_t mark) const { return mark <= confirmed_mark_; }
    // Like run(), with a last outcome for a call that makes all earlier marks current. That call
    // shares the messages of the others where it can.
    std::vector<Outcome> run_and_confirm(std::vector<Call> calls, uint64_t timeout_ms,
                                         const Client& client = {});
    // Waits until this node has all earlier changes of the catalogue.
    base::Result<std::shared_ptr<const Catalogue>> latest_catalogue(uint64_t timeout_ms);
    // Returns null before the node is a member.
    std::shared_ptr<const View> view() const;
    // Fetches copies of shards of this collection, or of any, into new directories. They have the
    // state of one moment during the call (moment.cc).
    base::Status copy_shards(const std::string& collection,
                             const std::map<GroupId, base::Path>& directories);
    WriteGate& write_gate() { return write_gate_; }
    repair::OwnTasks& own_tasks() { return own_tasks_; }
    // Records a task of this node in the catalogue. A restore gives the final name, and gets a task
    // for the staged one.
    base::Result<repair::OwnTasks::Ticket> begin_task(const std::string& collection,
                                                      bool is_restore, uint64_t timeout_ms);
    LargeWrites& large_writes() { return large_writes_; }
    // Counts the parts of searches that this node has sent to shards.
    std::atomic<uint64_t>& shard_searches() const { return shard_searches_; }
    // The size of the payloads in a recent search of the collection with this first shard; 0: not
    // known. Collections may share it.
    std::atomic<uint32_t>& found_bytes(GroupId group) { return found_bytes_[group % 251]; }
    // Counts the attempts to copy a faulty replica of this node again.
    uint64_t renewals() const { return renewals_; }
    MemoryShares& memory() { return shards_.memory(); }
    bool has_failed() const { return has_failed_; }
    // Returns Code::busy if this node seems to have lost its disk, and to be alone because of that.
    base::Status check_not_sought() const;
    // Returns Code::closed after stop() or a failure.
    base::Status check_running() const;
    // Removes what was deleted before this call from the files of all nodes (erasure.cc).
    base::Status erase_deleted();
    const Shards& shards() const { return shards_; }
    void set_archived(ReplicaKey key, bool is_wanted) { shards_.set_archived(key, is_wanted); }
    // Tells the other nodes, so that their replicas stand in.
    void set_fails_to_archive(bool fails) { fails_to_archive_ = fails; }
    // Returns a new path for temporary files. They are deleted at the next start.
    base::Path scratch_path() { return shards_.scratch_path(); }
    uint16_t port() const { return network_.port(); }
    const Options& options() const { return options_; }

  private:
    struct Caller;
    class Answerer;
    class Moment;

    base::Status open_directory();
    base::Status outlive_lost_nodes(StoredNode& stored);
    Locator::Hooks locator_hooks();
    void run_node();
    void step_here();
    void step(bool ticks) GRAPE_REQUIRES(node_mutex_);
    void hand_over();
    void halt() GRAPE_EXCLUDES(mutex_);
    void end_all_calls() GRAPE_REQUIRES(mutex_);
    void carry_out(Effects effects);
    void publish_view();
    void note_trust(GroupId group);
    void inspect_shards(uint64_t now_ms);
    void run_log();
    base::Result<AskToErase> catch_up_everywhere();
    base::Result<uint64_t> erase_here(const AskToErase& wanted);
    base::Result<uint64_t> wait_for_copies();
    void end_call(Outcome outcome) GRAPE_REQUIRES(mutex_);

    Options options_;  // constant once the directory is open
    std::unique_ptr<LogStore> log_;
    uint64_t new_until_ms_ = 0;  // only at the first start; constant once the node runs
    Mailbox<Event> events_;
    Mailbox<Batch> batches_;
    WriteGate write_gate_;
    repair::OwnTasks own_tasks_{link::monotonic_ms};
    link::Spans spans_{options_.exporter};
    link::Network network_;
    Shards shards_;
    Locator locator_{options_, network_, locator_hooks()};
    base::Mutex node_mutex_;  // while the node runs, it guards the next six members
    bool is_running_ = false;
    std::unique_ptr<Node> node_;
    uint64_t next_inspection_ms_ = 0, inspections_ = 0;
    Journal journal_{options_, network_};
    Meter meter_;
    LargeWrites large_writes_;
    std::atomic<CallId> last_call_ = 0;
    std::atomic<uint64_t> last_mark_ = 0, confirmed_mark_ = 0;
    mutable std::atomic<uint64_t> shard_searches_ = 0;
    std::atomic<uint64_t> renewals_ = 0;
    std::array<std::atomic<uint32_t>, 251> found_bytes_ = {};
    std::atomic_flag is_erasing_;
    std::atomic<bool> has_failed_ = false, fails_to_archive_ = false;
    base::Thread node_thread_, log_thread_;

    mutable base::Mutex mutex_;
    std::shared_ptr<const View> view_ GRAPE_GUARDED_BY(mutex_);
    std::optional<Remains> remains_ GRAPE_GUARDED_BY(mutex_);  // while it waits for a revival
    std::map<CallId, Caller*> callers_ GRAPE_GUARDED_BY(mutex_);
    bool is_stopped_ GRAPE_GUARDED_BY(mutex_) = false;
};

}  // namespace grape::net::cluster::host
