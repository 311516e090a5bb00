// Archiver: the thread that keeps the archive of an open database up to date, runs its upkeep,
// and moves files off the disk (docs/design/0033).
//
// Thread-safe, except for the functions up to start(), and close().
#pragma once

#include <atomic>
#include <memory>

#include "core/base/thread.h"
#include "core/engine/archive/address.h"
#include "core/engine/archive/progress.h"
#include "core/engine/archive/steering.h"
#include "core/engine/archive/upkeep.h"
#include "core/engine/snapshot/services.h"
#include "core/index/stop_token.h"
#include "storage/archive/tier.h"

namespace grape::engine::archive {

struct ArchiverOptions {
    std::string address;
    uint64_t database_id = 0, memory_bytes_max = 0;
    std::shared_ptr<const Steering> steering = nullptr;  // null except in a cluster
    bool has_background = true;
    bool has_worked = false;     // an earlier opening had this archive
    bool is_remembered = false;  // the program has not named the address
};

// The cache of a database without far files could keep data that will be erased.
base::Status clear_unused_cache(const base::Path& directory);

class Archiver {
  public:
    // Call it when the store is open, before anything is written to it. Opens no connection.
    static base::Result<std::unique_ptr<Archiver>> open(snapshot::Services& services,
                                                        const ArchiverOptions& options);
    ~Archiver();
    // Null unless files can leave the disk, or have left it.
    const std::shared_ptr<storage::archive::Tier>& tier() const { return tier_; }
    bool was_archived() const { return journal_->was_archived(); }
    // Makes the next state of the archive independent of what it has.
    void begin_anew() { journal_->drop(); }
    base::Status claim_at_start(bool bears_outage);
    // Call it when all services are set.
    base::Status start();

    // A remembered archive may need variables that this program lacks. So commits are refused until
    // it has worked once.
    base::Status admit(index::StopToken stop) GRAPE_EXCLUDES(mutex_);
    bool admits() const { return admits_; }
    // Waits until the archive has all earlier commits. With `erases`, its newest period then has no
    // deleted value.
    base::Status flush(index::StopToken stop, bool erases = false) GRAPE_EXCLUDES(mutex_);
    // Slows a writer down while a working archive is too slow for the limit of the disk.
    void wait_for_room() GRAPE_EXCLUDES(mutex_);
    Progress progress() const GRAPE_EXCLUDES(mutex_);
    // Limits the time of all further requests.
    void begin_closing();
    // Sends what is left, as far as that time allows.
    void close();

  private:
    // What a round of the thread is for.
    struct Round {
        uint64_t ticket = 0;
        bool erases = false, is_asked = false, is_last = false;
    };

    Archiver(snapshot::Services& services, Address address, ArchiverOptions options);
    base::Status attach();
    base::Status open_tier();
    base::Status check_deadline() const;
    bool may_send() const { return options_.steering == nullptr || options_.steering->may_send; }
    // A command that only reads must not need the archive.
    bool is_dormant() const {
        return options_.is_remembered && !options_.has_background && !admits_;
    }
    void wake() GRAPE_EXCLUDES(mutex_);
    void run() GRAPE_EXCLUDES(mutex_);
    uint64_t due_us() const GRAPE_REQUIRES(mutex_);
    base::Status send(const Round& round);
    base::Status shrink();
    base::Status tidy(const Round& round);
    void note(const base::Status& outcome) GRAPE_EXCLUDES(mutex_);

    snapshot::Services& services_;
    const Address address_;
    const ArchiverOptions options_;
    const storage::objects::Stop stop_;
    std::shared_ptr<storage::archive::Journal> journal_;
    std::shared_ptr<storage::archive::Tier> tier_;
    // Shared, because blobs can outlive this object.
    const std::shared_ptr<std::atomic<uint64_t>> deadline_us_;
    std::atomic<uint64_t> moved_us_{0};  // when the thread last began a round or sent bytes
    uint64_t urgent_bytes_ = 0, first_batch_ = 0;
    std::atomic<bool> admits_;

    // Only the thread uses these while it runs.
    std::unique_ptr<storage::archive::Shipper> shipper_;
    std::unique_ptr<Upkeep> upkeep_;
    uint64_t seen_bytes_ = 0, sent_batch_ = 0, tidy_us_ = UINT64_MAX, retry_us_ = 0;
    uint64_t news_us_ = 0, mark_us_ = 0;  // of the last batch, and for the next mark of the time
    uint32_t failures_ = 0;

    mutable base::Mutex mutex_;
    base::Condition changed_;
    Progress progress_ GRAPE_GUARDED_BY(mutex_);
    // Calls of flush() are numbered. A round serves those that came before it began.
    uint64_t asked_ GRAPE_GUARDED_BY(mutex_) = 0, served_ GRAPE_GUARDED_BY(mutex_) = 0;
    uint64_t last_erase_ GRAPE_GUARDED_BY(mutex_) = 0;
    base::Status answer_ GRAPE_GUARDED_BY(mutex_);
    bool is_ending_ GRAPE_GUARDED_BY(mutex_) = false;
    base::Thread thread_;
};

}  // namespace grape::engine::archive
