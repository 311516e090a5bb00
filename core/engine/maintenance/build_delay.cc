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

}  // namespace

BuildDelay::BuildDelay(const snapshot::Services& services)
    : clock_(*services.clock), path_(delay_path(services)), opened_us_(clock_.monotonic_us()) {
    if (path_.empty()) return;
    uint8_t bytes[2 * sizeof(uint64_t)];
    const auto file = base::File::open(path_, base::File::Mode::read, nullptr);
    has_file_ = file.ok();
    if (!has_file_ || !file->read_at(0, bytes).ok()) return;
    delay_us_ = std::min(base::load_le<uint64_t>(bytes), kDelayUsMax);
    earlier_us_ = std::min(base::load_le<uint64_t>(bytes + sizeof(uint64_t)), delay_us_);
}

void BuildDelay::write(uint64_t delay_us, uint64_t waited_us) {
    uint8_t bytes[2 * sizeof(uint64_t)];
    base::store_le(bytes, delay_us);
    base::store_le(bytes + sizeof(uint64_t), waited_us);
    static_cast<void>(base::remove_file(path_, nullptr));
    auto file = base::File::open(path_, base::File::Mode::create, nullptr);
    has_file_ = file.ok();
    if (file.ok()) static_cast<void>(file->write_at(0, base::Bytes(bytes)));
}

bool BuildDelay::try_start(uint64_t vectors) {
    if (path_.empty() || vectors < kQuickBuildVectors || has_started_) return true;
    const uint64_t waited = waited_us();
    if (waited < delay_us_) return false;
    has_started_ = true;
    if (waited <= delay_us_ + kShortRunUs) write(2 * delay_us_ + kShortRunUs, 0);
    return true;
}

void BuildDelay::note_progress() {
    if (std::exchange(has_file_, false)) static_cast<void>(base::remove_file(path_, nullptr));
}

// If the delay has passed without a build, none was due.
void BuildDelay::note_end() {
    if (!has_file_ || has_started_) return;
    const uint64_t waited = waited_us();
    if (waited < delay_us_) return write(delay_us_, waited);
    note_progress();
}

}  // namespace grape::engine::maintenance
