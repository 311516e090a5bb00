#include "net/cluster/replica.h"

#include <algorithm>

#include "core/base/check.h"
#include "net/cluster/ownership.h"

namespace grape::net::cluster {

namespace {

constexpr uint64_t kWriteWaitMs = 10'000;  // the caller repeats its attempt much sooner
constexpr uint64_t kReadWaitMs = 500;      // after this, the caller should try another replica
constexpr uint64_t kFetchPauseMs = 500;
// The time that a copy gets doubles with each pacing. A member that is still not done after the
// last one is broken, and must not slow the writers down any longer.
constexpr uint64_t kCopyMsMin = 8000;
constexpr uint32_t kPacingsMax = 4;
constexpr uint64_t kBurstMs = 1000;
constexpr uint64_t kIdleMs = 2000;
constexpr uint64_t kForkWaitMs = 5000;
constexpr uint64_t kOvertakeAfterMs = 10'000, kOvertakePauseMs = 60'000;

}  // namespace

Replica::Replica(GroupId id, raft::Group group, uint64_t applied, const LogLimits& limits,
                 Effects& out)
    : id_(id),
      group_(std::move(group)),
      limits_(limits),
      out_(out),
      now_ms_(group_.now_ms()),
      changed_ms_(now_ms_),
      progressed_ms_(now_ms_),
      calls_(group_.log().snapshot().index),
      dispatched_(applied),
      applied_(applied),
      synced_(applied),
      first_applied_(applied),
      once_shown_(std::max(applied, group_.log().last_index())) {
    const raft::Log& log = group_.log();
    for (uint64_t index = log.snapshot().index + 1; index <= log.last_index(); ++index) {
        note_entries(index, std::span(&log.at(index), 1));
    }
    // Another program has written to the data. A crash soon after a fetch looks the same.
    is_faulty_ = id != kMetadataGroup && applied > log.last_index();
}

void Replica::begin(uint64_t now_ms) {
    if (is_asleep()) slept_ms_ += now_ms - now_ms_;
    now_ms_ = now_ms;
    if (applied_ >= group_.commit()) progressed_ms_ = now_ms;
    group_.set_time(now_ms - slept_ms_);
}

// A leader that has been silent for a while gets less than a whole election timeout.
void Replica::set_rest(Rest rest) {
    if (is_asleep() && rest == Rest::orphaned) slept_ms_ -= std::min(slept_ms_, raft::kElectionMs);
    if (is_disturbed(now_ms_)) changed_ms_ = now_ms_;
    rest_ = rest;
}

bool Replica::is_disturbed(uint64_t now_ms) const {
    const bool has_slow_read =
        !reads_.empty() && reads_.front().end_ms + kTickMs <= now_ms + kReadWaitMs;
    return has_slow_read || !writes_.empty() || is_stalled_ || is_fetching_ || is_syncing_ ||
           refuses_reads() || applied_ != group_.log().last_index() ||
           group_.stored_index() != applied_;
}

bool Replica::is_idle() const {
    return now_ms_ >= changed_ms_ + kIdleMs && !is_disturbed(now_ms_);
}

void Replica::expect_fork() {
    fork_expected_until_ms_ = now_ms_ + kForkWaitMs;
    if (!is_arbiter()) fetch(0);
}

void Replica::set_arbiter(ReplicaId arbiter) {
    const bool was_arbiter = is_arbiter();
    GRAPE_DCHECK(was_arbiter || arbiter != group_.id() || applied_ == first_applied_);
    arbiter_ = arbiter;
    if (is_arbiter()) is_faulty_ = false;
    // A crash may have undone the change of the catalogue for which the data was fetched.
    if (was_arbiter && !is_arbiter()) dispatched_ = applied_ = synced_ = first_applied_;
}

void Replica::note_plan(const Shard& shard) {
    const std::optional<uint64_t> epoch =
        shard.is_moving ? std::nullopt : std::optional(shard.epoch);
    if (std::exchange(settled_epoch_, epoch) != epoch)
        once_shown_ = std::max(once_shown_, group_.log().last_index());
}

void Replica::overtake(NodeId source) {
    if (!is_stalled_ || stuck_ms() < kOvertakeAfterMs || now_ms() < next_overtake_ms_ ||
        is_fetching_)
        return;
    next_overtake_ms_ = now_ms() + kOvertakePauseMs;
    is_fetching_ = true;
    out_.jobs.push_back({.kind = Job::Kind::fetch, .replica = key(), .node = source});
}

void Replica::set_sound(const Replicas& sound, const Replicas& alive) {
    has_sound_voter_ = !sound.empty();
    if (!is_faulty_ || alive.empty() || is_fetching_ || now_ms() < next_fetch_ms_) return;
    is_fetching_ = is_renewing_ = true;
    const NodeId source = node_of(alive[fetches_++ % alive.size()]);
    out_.jobs.push_back({.kind = Job::Kind::renew, .replica = key(), .node = source});
}

void Replica::finish() {
    for (const ReplicaId each : group_.take_outdated()) out_.outdated.push_back({id_, each});
    take_changes();
    start_applying();
    std::erase_if(writes_, [this](const Waiting& each) { return continue_write(each); });
    for (auto each = reads_.begin(); each != reads_.end();) {
        each = continue_read(*each) ? reads_.erase(each) : std::next(each);
    }
    // A new collection cannot be used before all nodes know about it.
    if (id_ == kMetadataGroup && group_.is_leader() && announced_ != group_.commit()) {
        announced_ = group_.commit();
        group_.announce_commit();
    }
    for (raft::Message& each : group_.take_messages()) {
        const NodeId to = node_of(each.to);
        out_.messages.emplace_back(to, GroupMessage{id_, std::move(each)});
    }
}

void Replica::tick() {
    if (!is_asleep()) group_.tick();
    calls_.forget(std::min(applied_, group_.commit()), now_ms());
    if (dispatched_ < group_.log().snapshot().index) fetch(0);  // the data was lost
    if (log_bytes() <= 2 * limits_.kept_bytes) return;
    uint64_t needed = is_arbiter() ? unneeded_ : group_.log().last_index();
    for (const raft::Member& each : group_.log().configuration().members) {
        if (group_.is_leader()) needed = std::min(needed, group_.match_index(each.id));
    }
    compact(needed, limits_.kept_bytes);
}

void Replica::pace_writes(uint64_t log_bytes_max, uint64_t progress) {
    if (paced_bytes_ == 0 || progress != copy_progress_) copy_moved_ms_ = now_ms();
    paced_bytes_ = log_bytes_max;
    copy_progress_ = progress;
    if (log_bytes_max == 0) next_write_us_ = failed_pacings_ = 0;
}

// The factor covers making and verifying the copy.
uint64_t Replica::expected_copy_ms() const {
    return std::max(kCopyMsMin, 3 * measured_.bytes * 1000 / limits_.copied_bytes_per_s)
           << failed_pacings_;
}

// Most copies end before the log has grown that much. Making and verifying one show no progress.
bool Replica::is_pacing() const {
    return paced_bytes_ != 0 && failed_pacings_ < kPacingsMax && log_bytes() > paced_bytes_ / 4 &&
           now_ms() < copy_moved_ms_ + expected_copy_ms();
}

bool Replica::has_room_for_write() const {
    return !is_stalled_ && !is_arbiter() &&
           group_.log().bytes_after(applied_) <= limits_.unapplied_bytes &&
           (!is_pacing() || next_write_us_ <= (now_ms() + kBurstMs) * 1000);
}

void Replica::charge_write(uint64_t bytes) {
    if (!is_pacing()) return;
    const double share = static_cast<double>(bytes) / static_cast<double>(paced_bytes_);
    next_write_us_ = std::max(next_write_us_, now_ms() * 1000) +
                     static_cast<uint64_t>(std::min(share, 1.0) *
                                           static_cast<double>(expected_copy_ms() * 1000));
}

// A copy that has not moved since the last failure does not count again.
void Replica::shrink_log() {
    const bool was_long = paced_bytes_ != 0 && log_bytes() > paced_bytes_ / 4;
    compact(group_.log().last_index(), limits_.kept_bytes);
    if (!was_long || log_bytes() > paced_bytes_ / 4 || copy_moved_ms_ <= outrun_ms_) return;
    failed_pacings_ = std::min(failed_pacings_ + 1, kPacingsMax);
    outrun_ms_ = now_ms();
}

void Replica::compact(uint64_t index_max, uint64_t kept_bytes) {
    const raft::Log& log = group_.log();
    const uint64_t first = log.snapshot().index;
    const uint64_t last = std::min({index_max, applied_, group_.commit(), group_.stored_index()});
    // Small steps would each need a sync.
    if (last <= first || log_bytes() - log.bytes_after(last) <= kept_bytes) return;
    const uint64_t durable = std::min(last, synced_);
    uint64_t index = first;
    while (index < durable && log.bytes_after(index + 1) >= kept_bytes) ++index;
    group_.compact(index);
    // The catalogue is stored with each change.
    if (index == durable && durable < last && id_ != kMetadataGroup && !is_syncing_) {
        is_syncing_ = true;
        out_.jobs.push_back({Job::Kind::sync, key()});
    }
}

void Replica::receive(raft::Message message) {
    if (!raft::is_well_formed(message)) return;
    const raft::Snapshot* snapshot = message.snapshot.get();
    if (message.type == raft::Message::Type::install && snapshot->index > synced_ &&
        !is_arbiter() && !group_.has_entry(snapshot->index, snapshot->term)) {
        return fetch(node_of(message.from));  // the leader repeats its message
    }
    // A follower that applies slowly must not fill its memory. The leader sends them again.
    const raft::Log& log = group_.log();
    if (log.bytes_after(applied_) > log.bytes_after(group_.commit()) + 2 * limits_.unapplied_bytes)
        message.entries.clear();
    group_.receive(std::move(message));
}

// Any replica can be the source. Others are tried in turn if the preferred one fails.
void Replica::fetch(NodeId preferred) {
    if (id_ == kMetadataGroup || is_fetching_ || now_ms() < next_fetch_ms_) return;
    const std::vector<raft::Member>& members = group_.log().configuration().members;
    NodeId node = preferred;
    if (!members.empty() && (preferred == 0 || fetches_ % 2 == 1 || node == node_of(arbiter_))) {
        const size_t turn = fetches_ / 2;
        const bool skips = members[turn % members.size()].id == arbiter_;
        node = node_of(members[(turn + (skips ? 1 : 0)) % members.size()].id);
    }
    ++fetches_;
    if (now_ms() < fork_expected_until_ms_) node = node_of(group_.id());
    is_fetching_ = true;
    out_.jobs.push_back({.kind = Job::Kind::fetch, .replica = key(), .node = node});
}

void Replica::note_entries(uint64_t first_index, std::span<const raft::Entry> entries) {
    calls_.write(first_index, entries, now_ms());
    for (size_t i = 0; id_ != kMetadataGroup && i < entries.size(); ++i) {
        if (entries[i].command != nullptr && entries[i].command->starts_with(kSplitMark))
            last_step_index_ = first_index + i;
    }
}

void Replica::take_changes() {
    for (raft::LogChange& each : group_.take_changes()) {
        changed_ms_ = now_ms_;
        rest_ = Rest::awake;
        if (!each.entries.empty()) note_entries(each.first_index, each.entries);
        out_.batch.changes.emplace_back(key(), std::move(each));
    }
    if (group_.is_installing()) calls_ = RecentCalls(group_.log().snapshot().index);
}

void Replica::start_applying() {
    const raft::Log& log = group_.log();
    const uint64_t last = std::min(group_.commit(), group_.stored_index());
    if (is_arbiter())
        dispatched_ = applied_ = synced_ = std::max({applied_, last, log.snapshot().index});
    if (is_renewing_ || last <= dispatched_ || dispatched_ < log.snapshot().index) return;
    Job job = {Job::Kind::apply, key(), dispatched_ + 1};
    while (dispatched_ < last) job.entries.push_back(log.at(++dispatched_));
    out_.jobs.push_back(std::move(job));
}

void Replica::handle(const Applied& event) {
    const auto& [replica, first_index, results, is_frozen] = event;
    is_frozen_ = is_frozen;
    for (size_t i = 0; i < results.size(); ++i) {
        if (results[i] != nullptr) calls_.set_result(first_index + i, results[i]);
    }
    const uint64_t last = first_index + results.size() - 1;
    if (last > applied_) progressed_ms_ = now_ms_;
    applied_ = std::max(applied_, last);
    dispatched_ = std::max(dispatched_, applied_);
}

void Replica::handle(const Synced& event) {
    const auto& [replica, index, ends_fetch] = event;
    GRAPE_DCHECK(!is_renewing_ || is_fetching_);
    if (ends_fetch && std::exchange(is_renewing_, false) && index != 0) {
        once_shown_ = std::max(once_shown_, dispatched_);
        synced_ = applied_ = dispatched_ = 0;
        is_faulty_ = false;
        measured_ = {};
    }
    if (index > applied_) is_frozen_ = true;
    synced_ = std::max(synced_, index);
    applied_ = std::max(applied_, index);
    dispatched_ = std::max(dispatched_, index);
    (ends_fetch ? is_fetching_ : is_syncing_) = false;
    if (ends_fetch && now_ms() >= fork_expected_until_ms_)
        next_fetch_ms_ = now_ms() + kFetchPauseMs;
}

void Replica::handle(const Used& event) {
    busy_us_ = event.busy_us.contains(id_) ? event.busy_us.at(id_) : 0;
    if (event.fetched_bytes.contains(id_)) fetched_bytes_ = event.fetched_bytes.at(id_);
}

void Replica::attempt(NodeId from, const Attempt& attempt) {
    if (attempt.level == Level::cancelled) return cancel_read(attempt.call);
    if (attempt.level == Level::shown) return look_at_data(from, attempt);
    is_write(attempt.level) ? start_write(from, attempt) : start_read(from, attempt);
}

void Replica::start_write(NodeId from, const Attempt& attempt) {
    uint64_t index = calls_.find(attempt.call);
    if (index != 0) {
        std::erase_if(writes_, [&](const Waiting& each) { return each.index == index; });
    } else if (!group_.can_append() || attempt.request == nullptr || !has_room_for_write()) {
        const bool knows_calls = attempt.index >= calls_.forgotten();
        return answer(from, attempt.call, Answer::Kind::refused, knows_calls ? group_.commit() : 0);
    } else if (attempt.index < calls_.forgotten()) {
        return answer(from, attempt.call, Answer::Kind::too_old, group_.commit());
    } else {
        index = group_.append(attempt.call, attempt.request);
        charge_write(group_.log().at(index).bytes());
    }
    writes_.push_back({from, attempt, index, 0, now_ms() + kWriteWaitMs});
}

bool Replica::continue_write(const Waiting& write) {
    const CallId call = write.attempt.call;
    const bool leads = group_.is_leader() && calls_.find(call) == write.index;
    const raft::Data result =
        calls_.find(call) == write.index ? calls_.result_at(write.index) : nullptr;
    bool is_done = result != nullptr;
    if (write.attempt.level == Level::async) {
        is_done =
            is_done || (leads && group_.stored_index() >= write.index && !may_refuse_for_split());
    } else if (write.attempt.level == Level::all) {
        is_done = is_done && leads && is_stored_by_all(write.index);
    }
    // After a restart, an entry can be applied without a known result. Other replicas have it.
    const bool has_lost_result = result == nullptr && applied_ >= write.index;
    if (is_done) {
        answer(write.from, call, Answer::Kind::done, write.index, result);
    } else if (!leads || has_lost_result || now_ms() >= write.end_ms) {
        answer(write.from, call, Answer::Kind::uncertain);
    } else {
        return false;
    }
    return true;
}

bool Replica::is_stored_by_all(uint64_t index) const {
    return std::ranges::all_of(group_.log().configuration().members, [&](const raft::Member& each) {
        return !each.is_voter || each.id == arbiter_ || group_.match_index(each.id) >= index;
    });
}

void Replica::cancel_read(CallId call) {
    constexpr size_t kCancelledMax = 64;
    if (cancelled_.size() == kCancelledMax) cancelled_.erase(cancelled_.begin());
    cancelled_.push_back(call);
    std::erase_if(reads_, [call](const Waiting& each) { return each.attempt.call == call; });
    if (running_reads_.contains(call))
        out_.jobs.push_back({.kind = Job::Kind::cancel, .replica = key(), .call = call});
}

void Replica::start_read(NodeId from, const Attempt& attempt) {
    if (running_reads_.contains(attempt.call) || std::ranges::count(cancelled_, attempt.call) != 0)
        return;
    Waiting read = {from, attempt, 0, 0, now_ms() + kReadWaitMs};
    const uint64_t needed = std::max({attempt.level == Level::session ? attempt.index : 0,
                                      group_.log().snapshot().index, kSeedIndex});
    if (attempt.level == Level::linearizable || applied_ < needed)
        read.ticket = group_.request_read();
    reads_.push_back(std::move(read));
}

// Reads can see an entry before the event Applied reports it, so only the data knows the answer.
void Replica::look_at_data(NodeId from, const Attempt& attempt) {
    if (settled_epoch_ != attempt.index || id_ == kMetadataGroup || !has_data() || is_faulty_)
        return;
    const Reading look = {from, std::max(applied_, once_shown_), Answer::Kind::shown};
    if (running_reads_.try_emplace(attempt.call, look).second)
        out_.jobs.push_back({.kind = Job::Kind::read, .replica = key(), .call = attempt.call});
}

bool Replica::continue_read(Waiting& read) {
    const CallId call = read.attempt.call;
    if (read.ticket != 0 && read.ticket <= group_.confirmed_ticket()) {
        read.ticket = 0;
        read.index = group_.confirmed_index();
    }
    if (refuses_reads() || (is_arbiter() && read.attempt.request != nullptr)) {
        answer(read.from, call, Answer::Kind::refused);
    } else if (read.ticket != 0 || applied_ < read.index) {
        if (now_ms() < read.end_ms) return false;
        answer(read.from, call, Answer::Kind::refused);
    } else if (read.attempt.request == nullptr || id_ == kMetadataGroup) {
        answer(read.from, call, Answer::Kind::done, applied_);
    } else if (running_reads_.try_emplace(call, Reading{read.from, applied_}).second) {
        out_.jobs.push_back({.kind = Job::Kind::read,
                             .replica = key(),
                             .call = call,
                             .request = std::move(read.attempt.request)});
    }
    return true;
}

void Replica::handle(Answered event) {
    const auto running = running_reads_.extract(event.call);
    if (running.empty()) return;
    const auto [from, index, wanted] = running.mapped();
    const Answer::Kind kind = event.result == nullptr ? Answer::Kind::refused : wanted;
    answer(from, event.call, kind, std::max(index, event.index), std::move(event.result));
}

void Replica::answer(NodeId to, CallId call, Answer::Kind kind, uint64_t index, raft::Data result) {
    out_.messages.emplace_back(
        to, Answer{id_, call, kind, node_of(group_.leader()), index, std::move(result)});
}

ReplicaReport Replica::report() const {
    return {.group = id_,
            .id = group_.id(),
            .term = group_.term(),
            .commit = group_.commit(),
            .applied = has_data() ? applied_ : 0,
            .is_leader = group_.is_leader(),
            .is_voter = group_.log().configuration().is_voter(group_.id()),
            .measured = measured_,
            .is_stalled = is_stalled_,
            .is_quiet = is_quiet(),
            .busy_us = busy_us_,
            .is_faulty = is_faulty_,
            .halved_for = halved_.child,
            .cannot_halve = halved_.has_failed,
            .fetched_bytes = fetched_bytes_};
}

}  // namespace grape::net::cluster
