// Upkeep: runs the expiry and the checks of an archive in small steps, each with its own pauses
// after a failure. Not thread-safe.
#pragma once

#include <functional>

#include "core/base/log.h"
#include "storage/archive/audit.h"
#include "storage/archive/expiry.h"

namespace grape::engine::archive {

inline constexpr uint64_t kSecondUs = 1'000'000;
// The waits of an archive's thread are real, so a clock of a test must not stop them.
inline uint64_t real_us() {
    return base::Clock::system().monotonic_us();
}

class Upkeep {
  public:
    // The arguments must outlive this object.
    Upkeep(storage::archive::Shipper& shipper, const storage::objects::Stop& stop,
           const base::Logger& logger)
        : shipper_(shipper), expiry_(shipper, stop), audit_(shipper, stop), logger_(logger) {}

    // By real_us().
    uint64_t due_us() const;
    // Takes the steps that are due, for about `budget_us`. The shipper must have a head. With
    // `is_asked`, a caller waits to hear that the newest moment is whole.
    void run(uint64_t budget_us, bool is_asked);
    // The worst damage, or else a failure of a job.
    base::Status trouble() const;
    bool has_lost_newest() const { return !audit_.newest_damage().ok(); }

  private:
    struct Job {
        const char* name = nullptr;
        uint64_t due_us = 0, done_us = 0;
        uint32_t failures = 0;  // of steps in a row
        base::Status failure = {};
    };
    // `step` returns whether another one is due at once.
    void advance(Job& job, uint64_t every_us, uint64_t end_us,
                 const std::function<base::Result<bool>()>& step);

    storage::archive::Shipper& shipper_;
    storage::archive::Expiry expiry_;
    storage::archive::Audit audit_;
    const base::Logger& logger_;
    Job newest_ = {"cannot check the newest moment"}, expire_ = {"cannot delete old moments"},
        older_ = {"cannot check the older moments"}, read_ = {"cannot read the newest moment"};
    uint64_t claims_ = 0;  // of the shipper, at the last run
    base::Code logged_ = base::Code::ok;
};

}  // namespace grape::engine::archive
