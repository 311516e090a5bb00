#include "net/cluster/recent_calls.h"

namespace grape::net::cluster {

namespace {

constexpr uint64_t kRememberMs = 60'000;
constexpr size_t kRecordsMax = 200'000;

}  // namespace

uint64_t RecentCalls::find(CallId call) const {
    const auto found = indexes_.find(call);
    return found == indexes_.end() ? 0 : found->second;
}

raft::Data RecentCalls::result_at(uint64_t index) const {
    if (index <= forgotten_ || index > last_index()) return nullptr;
    return records_[index - forgotten_ - 1].result;
}

void RecentCalls::write(uint64_t first_index, std::span<const raft::Entry> entries,
                        uint64_t now_ms) {
    for (; last_index() >= first_index; records_.pop_back()) indexes_.erase(records_.back().call);
    for (const raft::Entry& each : entries) {
        records_.push_back({each.call, now_ms, nullptr});
        if (each.call != 0) indexes_[each.call] = last_index();
    }
}

void RecentCalls::set_result(uint64_t index, raft::Data result) {
    if (index > forgotten_ && index <= last_index())
        records_[index - forgotten_ - 1].result = std::move(result);
}

void RecentCalls::forget(uint64_t applied, uint64_t now_ms) {
    for (; forgotten_ < applied && !records_.empty(); ++forgotten_, records_.pop_front()) {
        const Record& oldest = records_.front();
        if (records_.size() <= kRecordsMax && now_ms < oldest.written_ms + kRememberMs) return;
        indexes_.erase(oldest.call);
    }
}

}  // namespace grape::net::cluster
