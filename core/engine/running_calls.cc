#include "core/engine/running_calls.h"

#include <algorithm>

namespace grape::engine {

using base::MutexLock;
using base::Status;

RunningCalls::Call::Call(RunningCalls& calls, CallKind kind, std::string_view collection)
    : calls_(calls), kind_(kind), collection_(collection), begin_us_(calls.clock_.monotonic_us()) {
    const MutexLock lock(calls_.mutex_);
    is_admitted_ = !calls_.is_closed_ && (!calls_.is_draining_ || kind == CallKind::other);
    if (!is_admitted_) return;
    older_ = std::exchange(calls_.newest_, this);
    if (older_ != nullptr) older_->newer_ = this;
}

RunningCalls::Call::~Call() {
    if (!is_admitted_) return;
    const uint64_t duration_us = elapsed_us();
    const auto bucket = std::ranges::lower_bound(Latencies::kBoundsUs, duration_us);
    const MutexLock lock(calls_.mutex_);
    Latencies& latencies = calls_.latencies_[static_cast<size_t>(kind_)];
    ++latencies.counts[static_cast<size_t>(bucket - Latencies::kBoundsUs.begin())];
    latencies.total_us += duration_us;
    (newer_ != nullptr ? newer_->older_ : calls_.newest_) = older_;
    if (older_ != nullptr) older_->newer_ = newer_;
    if (calls_.newest_ == nullptr) calls_.idle_.notify_all();
}

Status RunningCalls::Call::status() const {
    return is_admitted_ ? Status() : Status::make_closed("the database is closed");
}

Status RunningCalls::list_calls() const {
    std::string list;
    for (const Call* call = newest_; call != nullptr; call = call->older_) {
        std::string each(kCallKindNames[static_cast<size_t>(call->kind_)]);
        if (!call->collection_.empty()) each += base::cat(" in '", call->collection_, "'");
        list = base::cat(each, " (", call->elapsed_us() / 1000, " ms)", list.empty() ? "" : ", ",
                         list);
    }
    return Status::make_busy("close: still running: ", list);
}

Status RunningCalls::drain(uint64_t timeout_ms) {
    constexpr uint64_t kWaitMsMax = 1000;
    const uint64_t begin_us = clock_.monotonic_us();
    const MutexLock lock(mutex_);
    is_draining_ = true;
    while (newest_ != nullptr) {
        const uint64_t waited_ms = (clock_.monotonic_us() - begin_us) / 1000;
        if (waited_ms >= timeout_ms) return list_calls();
        const auto wait_ms = static_cast<int64_t>(std::min(timeout_ms - waited_ms, kWaitMsMax));
        idle_.wait_for(mutex_, std::chrono::milliseconds(wait_ms));
    }
    return {};
}

bool RunningCalls::close() {
    const MutexLock lock(mutex_);
    if (std::exchange(is_closed_, true)) return false;
    while (newest_ != nullptr) idle_.wait(mutex_);
    return true;
}

LatenciesByKind RunningCalls::latencies() const {
    const MutexLock lock(mutex_);
    return latencies_;
}

void RunningCalls::note_damage(const Status& damage) {
    const MutexLock lock(mutex_);
    damage_ = damage;
    damage_us_ = clock_.monotonic_us();
}

Status RunningCalls::recent_damage() const {
    constexpr uint64_t kRecentUs = 120'000'000;
    const MutexLock lock(mutex_);
    return clock_.monotonic_us() - damage_us_ < kRecentUs ? damage_ : Status();
}

}  // namespace grape::engine
