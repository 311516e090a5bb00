#include "core/engine/maintenance/build_delay.h"

#include <algorithm>

#include "core/base/file.h"

namespace grape::engine::maintenance {
namespace {

constexpr uint64_t kShortRunUs = 2'500'000, kDelayUsMax = 60'000'000;
constexpr uint64_t kQuickBuildVectors = 10'000;  // with fewer, a lost build costs little

// A clock of a test may stand still.
base::Path delay_path(const snapshot::Services& services) {
    const bool has_delays = !services.directory.empty() && !services.is_replica &&
                            base::system::kHasThreads && services.clock == &base::Clock::system();
    return has_delays ? services.directory / "DELAY" : base::Path();
}

uint64_t read_delay_us(const base::Path& path) {
    if (path.empty()) return 0;
    uint8_t bytes[sizeof(uint64_t)];
    const auto file = base::File::open(path, base::File::Mode::read, nullptr);
    if (!file.ok() || !file->read_at(0, bytes).ok()) return 0;
    return std::min(base::load_le<uint64_t>(bytes), kDelayUsMax);
}

}  // namespace

BuildDelay::BuildDelay(const snapshot::Services& services)
    : clock_(*services.clock),
      path_(delay_path(services)),
      opened_us_(clock_.monotonic_us()),
      delay_us_(read_delay_us(path_)) {}

void BuildDelay::note_start(uint64_t vectors) {
    if (path_.empty() || vectors < kQuickBuildVectors || std::exchange(has_started_, true)) return;
    if (clock_.monotonic_us() > not_before_us() + kShortRunUs) return;
    uint8_t bytes[sizeof(uint64_t)];
    base::store_le(bytes, 2 * delay_us_ + kShortRunUs);
    static_cast<void>(base::remove_file(path_, nullptr));
    auto file = base::File::open(path_, base::File::Mode::create, nullptr);
    has_file_ = file.ok();
    if (file.ok()) static_cast<void>(file->write_at(0, base::Bytes(bytes)));
}

void BuildDelay::note_progress() {
    if (std::exchange(has_file_, false)) static_cast<void>(base::remove_file(path_, nullptr));
}

}  // namespace grape::engine::maintenance
