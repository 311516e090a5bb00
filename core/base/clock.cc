#include "core/base/clock.h"

#include "core/base/system/process.h"

namespace grape::base {
namespace {

class SystemClock final : public Clock {
  public:
    uint64_t wall_ms() const override { return base::system::wall_us() / 1000; }
    uint64_t monotonic_us() const override { return base::system::monotonic_us(); }
};

}  // namespace

Clock& Clock::system() {
    // Never destroyed: the application's threads may still call this while the process exits.
    static SystemClock* const clock = new SystemClock;
    return *clock;
}

}  // namespace grape::base
