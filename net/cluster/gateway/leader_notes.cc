#include "net/cluster/gateway/leader_notes.h"

#include "storage/archive/moments.h"
#include "storage/archive/shipper.h"

namespace grape::net::cluster::gateway {

using base::Status;
using storage::archive::LastWrite;

void LeaderNotes::observe(const View& view) {
    constexpr uint64_t kOverdueAfterMs = 15'000;
    const uint64_t news_ms = news_ms_;
    const bool marks = link::monotonic_ms() >= marked_ms_ + kOverdueAfterMs + address_.interval_ms;
    if (marks) marked_ms_ = link::monotonic_ms();
    forget_old(view, base::Clock::system().wall_ms());
    for (const auto& [group, shard] : view.catalogue->shards) {
        if (group != kMetadataGroup && shard.is_listed()) observe_shard(view, group, marks);
    }
    if (news_ms_ != news_ms) due_ms_ = std::min(due_ms_, rested_ms_);
}

// A new leader may not have applied what the one before has acknowledged.
void LeaderNotes::observe_shard(const View& view, GroupId group, bool marks) {
    const ReplicaId own = view.catalogue->shards.at(group).data_on(view.self);
    const ReplicaReport* const report = own == 0 ? nullptr : view.report_of(group, own);
    const bool leads = report != nullptr && report->is_leader && !report->is_faulty &&
                       view.reaches_majority(group);
    const std::shared_ptr<const host::ShardData> data = leads ? host_.shards().find(own) : nullptr;
    if (data == nullptr) {
        leads_.erase(group);
        return;
    }
    Lead& lead = leads_[group];
    const bool is_current = lead.term == report->term && report->applied >= lead.commit;
    lead.term = report->term;
    lead.commit = report->commit;
    lead.last_write = data->last_write();
    if (!is_current) return;
    LastWrite& last = notes_.shards[group];
    last.until_ms = base::Clock::system().wall_ms();
    const uint64_t index = *lead.last_write;
    if (std::exchange(last.index, index) != index) news_ms_ = link::monotonic_ms();
    if (marks) last.overdue_index = std::exchange(lead.marked_index, index);
}

// The parts of a deleted shard stay for `keep` and a little more.
void LeaderNotes::forget_old(const View& view, uint64_t wall_ms) {
    const uint64_t keep_ms = std::max(address_.keep_ms, storage::archive::kKeepMs);
    std::erase_if(leads_, [&](const auto& each) {
        if (view.catalogue->find_shard(each.first) != nullptr &&
            view.catalogue->shards.at(each.first).is_listed())
            return false;
        if (const auto last = notes_.shards.find(each.first); last != notes_.shards.end()) {
            last->second.index = *each.second.last_write;
            last->second.is_final = true;
        }
        news_ms_ = link::monotonic_ms();
        return true;
    });
    std::erase_if(notes_.shards,
                  [&](const auto& each) { return each.second.until_ms + 2 * keep_ms < wall_ms; });
}

Status LeaderNotes::put(NodeId self, uint64_t next_ms, const storage::objects::Stop& stop) {
    const std::string name = storage::archive::last_writes_name(self);
    if (!has_loaded_) {
        const base::Result<storage::objects::Versioned> old = address_.store->get(name, stop);
        if (old.status().code() != base::Code::not_found) GRAPE_TRY(old.status());
        if (old.ok()) notes_.shards.merge(storage::archive::decode_last_writes(old->bytes).shards);
        has_loaded_ = true;
    }
    notes_.written_ms = base::Clock::system().wall_ms();
    notes_.next_ms = next_ms;
    return address_.store->put(name, encode_last_writes(notes_), stop);
}

std::optional<Status> LeaderNotes::send(NodeId self, const storage::objects::Stop& stop) {
    constexpr uint64_t kRetryMs = 5000;
    const uint64_t now_ms = link::monotonic_ms();
    if (notes_.shards.empty() || now_ms < due_ms_) return std::nullopt;
    const uint64_t pause_ms =
        std::max(address_.interval_ms, storage::archive::mark_pause_ms(now_ms - news_ms_));
    Status sent = put(self, base::Clock::system().wall_ms() + pause_ms, stop);
    rested_ms_ = sent.ok() ? now_ms + address_.interval_ms : link::monotonic_ms() + kRetryMs;
    due_ms_ = sent.ok() ? now_ms + pause_ms : rested_ms_;
    return sent;
}

Status LeaderNotes::send_last(NodeId self, const storage::objects::Stop& stop) {
    return notes_.shards.empty() ? Status() : put(self, 0, stop);
}

}  // namespace grape::net::cluster::gateway
