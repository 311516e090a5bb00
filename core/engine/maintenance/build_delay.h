// BuildDelay: keeps short programs from beginning a build again and again that none of them can
// save. A build that begins soon after opening leaves the file DELAY, until it has saved something.
// The next program then begins later, and the one after that later still.
//
// The file is only a hint, so its errors are ignored.
// Not thread-safe: belongs to the holder of GraphWorker's `build_mutex_`, except not_before_us().
#pragma once

#include "core/engine/snapshot/services.h"

namespace grape::engine::maintenance {

class BuildDelay {
  public:
    explicit BuildDelay(const snapshot::Services& services);

    // No background build may begin earlier.
    uint64_t not_before_us() const { return opened_us_ + delay_us_; }
    void note_start(uint64_t vectors);
    void note_progress();

  private:
    const base::Clock& clock_;
    const base::Path path_;  // empty: no delays
    const uint64_t opened_us_, delay_us_;
    bool has_file_ = delay_us_ != 0, has_started_ = false;
};

}  // namespace grape::engine::maintenance
