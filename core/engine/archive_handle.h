// ArchiveHandle: shows an archive as a read-only database. Each state is a DatabaseImpl of its own,
// so a request sees one state from its beginning to its end. A follower opens the next state next
// to the current one, and closes that when its requests and transactions have ended.
//
// Thread-safe, except for open() and close().
#pragma once

#include <memory>

#include "core/base/thread.h"
#include "core/engine/archive/reader.h"
#include "core/engine/database.h"

namespace grape::engine {

class ArchiveHandle {
  public:
    static base::Result<std::unique_ptr<ArchiveHandle>> open(const OpenOptions& options);
    ~ArchiveHandle();

    // The newest state, or the one in which this transaction is open.
    std::shared_ptr<DatabaseImpl> current(uint64_t transaction = 0) const GRAPE_EXCLUDES(mutex_);
    archive::Progress progress() const GRAPE_EXCLUDES(mutex_);
    void stop_reads() GRAPE_EXCLUDES(mutex_);
    base::Status close() GRAPE_EXCLUDES(mutex_);
    bool forked() const;

  private:
    explicit ArchiveHandle(const OpenOptions& options);
    base::Status open_first();
    base::Status show(archive::View view) GRAPE_EXCLUDES(mutex_);
    // Returns false if the previous state is still in use.
    bool close_previous() GRAPE_EXCLUDES(mutex_);
    base::Status advance();
    void follow() GRAPE_EXCLUDES(mutex_);
    void note(const base::Status& outcome, uint64_t begin_us) GRAPE_EXCLUDES(mutex_);

    const int opener_;
    OpenOptions options_;
    base::MemoryBudget request_memory_;  // replies outlive their states
    const std::shared_ptr<std::atomic<bool>> is_stopped_;
    std::unique_ptr<archive::Reader> reader_;
    mutable base::Mutex mutex_;
    base::Condition stopped_;
    std::shared_ptr<DatabaseImpl> current_ GRAPE_GUARDED_BY(mutex_);
    std::shared_ptr<DatabaseImpl> previous_ GRAPE_GUARDED_BY(mutex_);
    archive::Progress progress_ GRAPE_GUARDED_BY(mutex_);
    uint64_t current_us_ GRAPE_GUARDED_BY(mutex_) = 0;  // when the state was last the newest
    base::Thread thread_;
};

}  // namespace grape::engine
