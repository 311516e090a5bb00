// CommitGroup: the changes that the leader of the commit queue commits together. Each change is
// applied to a private copy of the state, one after the other. The group then makes one append to
// the vector log, writes one store batch and publishes one snapshot.
//
// Invariants: until the batch is written, no reader sees any effect of the group. The shared state
// and the log uses are updated only after that.
// Not thread-safe: belongs to the leader of the commit queue.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/engine/commit/change.h"
#include "core/engine/commit/commit_observer.h"
#include "core/engine/commit/log_uses.h"

namespace grape::engine::commit {

class CommitGroup {
  public:
    // `state` and `log_uses` are updated when the group is committed. All arguments must outlive
    // the group.
    CommitGroup(snapshot::Services& services, CommitQueueState& state, LogUseTable& log_uses,
                const std::vector<CommitObserver*>& observers, bool alone)
        : services_(services),
          state_(state),
          log_uses_(log_uses),
          observers_(observers),
          database_(state.database),
          alone_(alone) {}

    void apply(Change& change, index::StopToken stop = {});
    bool full() const;
    // Commits either all changes that were applied successfully, or none. Sets `written` when the
    // batch may have reached the store; from then on the group cannot be undone.
    base::Status commit(bool* written);
    // What a large change wrote to the store before the group failed. The caller must delete it
    // before the next commit, which would have the same number as the keys left behind.
    std::optional<storage::UndoRecord> take_spilled() { return std::move(spilled_); }

  private:
    struct Applied {
        Change* change;
        std::unique_ptr<StagedCommit> staged;
    };
    base::Status use_key(Change& change, StagedCommit& staged);
    std::string stored_key(const Change& change, uint64_t commit) const;
    base::Result<std::optional<storage::KeyUse>> find_key(const std::string& key) const;
    void take(Change& change, std::unique_ptr<StagedCommit> staged);
    base::Status store_vectors();
    base::Status append_to_log(const std::vector<StagedCommit*>& commits);
    void note_log_file();
    void change_log_uses();
    void keep_files(bool kept) const;
    void publish(std::shared_ptr<const snapshot::Snapshot> next) noexcept;
    void notify(void (CommitObserver::*event)(const StagedCommit&) noexcept) const noexcept;
    void remove_log(uint64_t file);
    void add_records();
    bool wants_sync() const;

    snapshot::Services& services_;
    CommitQueueState& state_;
    LogUseTable& log_uses_;
    const std::vector<CommitObserver*>& observers_;
    snapshot::DatabaseState database_;
    const bool alone_;
    storage::WriteBatch batch_;
    snapshot::KeyOverlay keys_;
    std::map<std::string, storage::KeyUse> used_keys_;
    std::vector<Applied> applied_;
    std::optional<storage::UndoRecord> spilled_;
    uint64_t vector_bytes_ = 0;
    storage::LogPosition log_end_;
    bool has_new_log_ = false;
    LogUseChange log_use_change_;
    uint64_t last_hash_ = 0;
    bool repeated_sync_ = false;  // a repeated request needs a sync
};

}  // namespace grape::engine::commit
