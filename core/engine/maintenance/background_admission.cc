// Admission of commits: delays them while background work is far behind
// (docs/design/0009-memory.md).
#include <algorithm>
#include <chrono>

#include "core/base/nomem.h"
#include "core/engine/maintenance/background.h"

namespace grape::engine::maintenance {

using base::Status;

// Whether a commit with `bytes` bytes of vectors must wait for a flush. Without a memory budget, it
// waits only if the limit is already exceeded, so one large commit may go far beyond the limit.
bool Background::is_full(uint64_t bytes) const {
    const uint64_t used = services_.unflushed_bytes;
    const uint64_t max = services_.sizes.unflushed_bytes_max;
    if (!services_.memory_is_limited()) return used > max;
    // A commit that is larger than the limit is admitted when no other vectors are in memory.
    return bytes != 0 && used + admitted_bytes_ + std::min(bytes, max) > max;
}

// With background work disabled, the writer flushes to make room.
bool Background::writer_must_flush(uint64_t bytes) {
    const base::MutexLock lock(mutex_);
    if (threaded_ || !services_.memory_is_limited()) return false;
    // Wait for other commits to end before deciding: until then, their vectors cannot be flushed.
    while (is_full(bytes) && admitted_bytes_ != 0) changed_.wait(mutex_);
    return is_full(bytes);
}

// The number of rows that may wait for garbage collection before commits are delayed: as many as
// the database has. So deleting everything once delays no commit, but overwriting everything again
// and again does.
uint64_t Background::garbage_rows_max() const {
    return std::max<uint64_t>(services_.sizes.garbage_rows_min, rows_);
}

bool Background::garbage_is_behind() const {
    return !garbage_is_needed_ && garbage_collector_.rows_waiting() > garbage_rows_max();
}

void Background::note_rows() {
    if (garbage_collector_.rows_waiting() <= services_.sizes.garbage_rows_min) return;
    uint64_t rows = 0;
    services_.snapshots.current()->state().for_each_loaded(
        [&](const auto&, const snapshot::ShardState& shard) { rows += shard.rows.high(); });
    rows_ = rows;
}

// The token may call the program, so it is asked without the lock.
Status Background::wait_a_moment(index::StopToken stop) {
    changed_.wait_for(mutex_, std::chrono::milliseconds(100));
    mutex_.unlock();
    Status stopped = base::catch_nomem([stop] { return stop.check_now(); });
    mutex_.lock();
    return stopped;
}

Status Background::admit(uint64_t bytes, index::StopToken stop) {
    // While one commit waits, later ones wait behind it, so that small commits cannot starve a
    // large one.
    const base::MutexLock first(admission_mutex_);
    if (writer_must_flush(bytes)) GRAPE_TRY(drain(false));
    const base::MutexLock lock(mutex_);
    while ((is_full(bytes) || garbage_is_behind()) && threaded_ && !paused_ && !stopping_) {
        wanted_bytes_ = bytes;
        if (!base::system::kHasThreads) {
            if (work() && woken_) continue;
            break;  // no other thread could make room
        }
        wake();
        if (Status stopped = wait_a_moment(stop); !stopped.ok()) {
            wanted_bytes_ = 0;
            return stopped;
        }
    }
    wanted_bytes_ = 0;
    if (paused_ && services_.memory_is_limited() && is_full(bytes)) {
        return Status::make_nomem("commit: the memory for unflushed vectors is full (",
                                  services_.sizes.unflushed_bytes_max,
                                  " bytes, a share of memory_bytes_max) and background work is "
                                  "paused; resume it with resume_background");
    }
    admitted_bytes_ += bytes;
    return {};
}

void Background::leave(uint64_t bytes) {
    const base::MutexLock lock(mutex_);
    admitted_bytes_ -= bytes;
    changed_.notify_all();
}

// The size of unflushed vectors above which relieve() flushes: half of the maximum, or less if a
// waiting commit needs more room.
uint64_t Background::relief_limit() const {
    const uint64_t max = services_.sizes.unflushed_bytes_max;
    const base::MutexLock lock(mutex_);
    return std::min(max / 2, max - std::min(wanted_bytes_, max));
}

}  // namespace grape::engine::maintenance
