// BuildDelay: keeps short programs from beginning a build again and again that none of them can
// save. A build that begins soon after opening leaves the file DELAY, until it has saved something.
// The next build then begins only when programs have run for some time in all, and the one after
// that later still.
//
// The file is only a hint, so its errors are ignored.
// Not thread-safe: belongs to the holder of GraphWorker's `build_mutex_`.
#pragma once

#include "core/engine/snapshot/services.h"

namespace grape::engine::maintenance {

class BuildDelay {
  public:
    explicit BuildDelay(const snapshot::Services& services);

    // Returns whether a background build of so many vectors may begin now.
    bool try_start(uint64_t vectors);
    void note_progress();
    // Call it when the database is closed.
    void note_end();

  private:
    void write(uint64_t delay_us, uint64_t waited_us);
    // With the time of earlier programs.
    uint64_t waited_us() const { return earlier_us_ + clock_.monotonic_us() - opened_us_; }

    const base::Clock& clock_;
    const base::Path path_;  // empty: no delays
    const uint64_t opened_us_;
    uint64_t delay_us_ = 0, earlier_us_ = 0;
    bool has_file_ = false, has_started_ = false;
};

}  // namespace grape::engine::maintenance
