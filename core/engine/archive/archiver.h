// Archiver: the thread that keeps the archive of an open database up to date, lets old moments
// expire, and moves files off the disk (docs/design/0033).
//
// Thread-safe, except for open(), start() and close().
#pragma once

#include <atomic>
#include <memory>

#include "core/base/thread.h"
#include "core/engine/archive/address.h"
#include "core/engine/archive/progress.h"
#include "core/engine/archive/steering.h"
#include "core/engine/snapshot/services.h"
#include "core/index/stop_token.h"
#include "storage/archive/expiry.h"
#include "storage/archive/tier.h"

namespace grape::engine::archive {

class Archiver {
  public:
    // Call one of these three when the store is open, before anything is written to it.
    static base::Result<std::unique_ptr<Archiver>> open(snapshot::Services& services,
                                                        const std::string& address,
                                                        uint64_t database_id,
                                                        uint64_t memory_bytes_max,
                                                        std::shared_ptr<const Steering> steering);
    // A later archiver must notice what is written now.
    static base::Status go_without(snapshot::Services& services);
    // For a read-only database. Returns null if no file has left the disk.
    static base::Result<std::shared_ptr<storage::archive::Tier>> only_read(
        const snapshot::Services& services, const std::string& address);
    ~Archiver();

    // These two are null unless files can leave the disk, or have left it.
    const std::shared_ptr<storage::archive::Tier>& tier() const { return tier_; }
    const std::shared_ptr<storage::archive::Fetcher>& fetcher() const { return fetcher_; }
    // Call it when all services are set.
    base::Status start();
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
    Archiver(snapshot::Services& services, Address address);
    base::Status attach(uint64_t database_id, uint64_t memory_bytes_max);
    base::Status open_tier();
    base::Status claim_at_start();
    base::Status check_deadline() const;
    bool may_send() const { return steering_ == nullptr || steering_->may_send; }
    void wake() GRAPE_EXCLUDES(mutex_);
    void run() GRAPE_EXCLUDES(mutex_);
    uint64_t due_us() const GRAPE_REQUIRES(mutex_);
    base::Status send(bool erases, bool tidies);
    base::Status shrink();
    base::Status expire();
    void note(const base::Status& outcome) GRAPE_EXCLUDES(mutex_);

    snapshot::Services& services_;
    const Address address_;
    std::shared_ptr<const Steering> steering_;  // may be null
    const storage::objects::Stop stop_;
    std::shared_ptr<storage::archive::Journal> journal_;
    std::shared_ptr<storage::archive::Fetcher> fetcher_;
    std::shared_ptr<storage::archive::Tier> tier_;
    // Shared, because blobs can outlive this object.
    const std::shared_ptr<std::atomic<uint64_t>> deadline_us_;
    std::atomic<uint64_t> moved_us_{0};  // when the thread last began a round or sent bytes
    uint64_t urgent_bytes_ = 0;

    // Only the thread uses these while it runs.
    std::unique_ptr<storage::archive::Shipper> shipper_;
    std::unique_ptr<storage::archive::Expiry> expiry_;
    uint64_t seen_bytes_ = 0, tidy_us_ = UINT64_MAX, expiry_us_ = 0, retry_us_ = 0;
    uint64_t keep_ms_ = 0;  // set before each use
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
