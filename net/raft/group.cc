#include "net/raft/group.h"

#include <algorithm>

#include "net/raft/shim_views.h"

namespace grape::net::raft {

namespace {

// libraft limits only the number of entries in a message. A single entry may be larger than this.
constexpr uint64_t kMessageBytesMax = 8u << 20;
// How long the leader refuses commands while its successor catches up.
constexpr uint64_t kHandOverMs = 500;
// After that, libraft may refuse commands for one election timeout. The rest of this is for writes.
constexpr uint64_t kHandOverPauseMs = 2 * kElectionMs;
constexpr uint64_t kDiskStallMs = 2000;
constexpr size_t kHeldMessagesMax = 1000;  // that wait for a vote to become durable

}  // namespace

Group::Group(ReplicaId id, StoredLog stored, bool is_new, uint64_t seed, uint64_t now_ms)
    : id_(id),
      is_new_(is_new),
      shim_(shim_create(id, static_cast<unsigned>(seed), kElectionMs, kHeartbeatMs), shim_destroy),
      log_(stored.header.snapshot),
      now_ms_(now_ms),
      commit_(log_.snapshot().index),
      round_(seed >> 2),  // so that late answers to an earlier start confirm nothing
      wanted_round_(round_),
      confirmed_round_(round_) {
    log_.write(commit_ + 1, stored.entries);
    stored_index_ = log_.last_index();
    // G2: every configuration but the last one is committed.
    if (const uint64_t last = log_.configuration_index(); last > commit_)
        commit_ = std::max(commit_, log_.snapshot_at(last - 1).configuration_index);
    state_.term = stored.header.term;
    state_.voted_for = stored.header.voted_for;
    // G7: libraft makes the only voter the leader of its old term. It may have sent entries in that
    // term and lost them in a crash, so it needs a new one.
    const bool is_alone = log_.configuration().voters() == 1 && log_.configuration().is_voter(id);
    if (is_alone) {
        ++state_.term;
        state_.voted_for = id;
    }
    if (is_new) vote_change_ = store({.first_index = 1, .entries = stored.entries}, true);
    if (is_alone && !is_new) vote_change_ = store({}, true);

    ShimViews views;
    const shim_log start = {state_.term, state_.voted_for, views.of(log_.snapshot()),
                            views.of(stored.entries), stored.entries.size()};
    set_time(now_ms);
    take(shim_start(shim_.get(), &start));
    settle();
}

void Group::set_time(uint64_t now_ms) {
    now_ms_ = now_ms;
    shim_set_time(shim_.get(), now_ms);
}

void Group::tick() {
    if (now_ms_ >= state_.timeout_ms) take(shim_timeout(shim_.get()));
    watch_disk();
    settle();
}

void Group::stored(uint64_t number) {
    stored_change_ = number;
    disk_ok_ms_ = now_ms_;
    if (is_installing() && number >= install_change_) {
        install_change_ = 0;
        stored_index_ = log_.snapshot().index;
        ShimViews views;
        const shim_snapshot snapshot = views.of(log_.snapshot());
        take(shim_stored_snapshot(shim_.get(), &snapshot));
    }
    uint64_t index = 0;
    for (; !unstored_.empty() && unstored_.front().first <= number; unstored_.pop_front()) {
        index = unstored_.front().second;
    }
    if (index > stored_index_) {
        stored_index_ = index;
        take(shim_stored_entries(shim_.get(), index));
    }
    settle();
}

void Group::campaign() {
    if (state_.role == SHIM_FOLLOWER) take(shim_campaign(shim_.get()));
    settle();
}

void Group::compact(uint64_t index) {
    const uint64_t first = log_.snapshot().index + 1;
    // G11: if the snapshot ends with entry 1, libraft sends neither of them to an empty replica.
    if (index < first || index == 1) return;
    log_.compact(index);
    store({.erase_begin = first, .erase_end = index + 1}, true);
    ShimViews views;
    const shim_snapshot snapshot = views.of(log_.snapshot());
    take(shim_compact(shim_.get(), &snapshot));
}

uint64_t Group::append(uint64_t call, Data command) {
    submit({state_.term, call, std::move(command)});
    return log_.last_index();
}

// G1: without a committed entry of its own term, a leader cannot know whether an earlier leader has
// begun another change.
bool Group::can_change() const {
    return can_append() && is_ready() && log_.configuration_index() <= commit_;
}

void Group::change(Configuration configuration) {
    submit({.term = state_.term,
            .configuration = std::make_shared<const Configuration>(std::move(configuration))});
}

void Group::hand_over(std::span<const ReplicaId> successors) {
    if (!can_append() || now_ms_ < hand_over_end_ms_ + kHandOverPauseMs) return;
    for (const ReplicaId each : successors) {
        if (each == id_ || !log_.configuration().is_voter(each) || !is_responsive(each)) continue;
        if (successor_ == 0 || match_index(each) > match_index(successor_)) successor_ = each;
    }
    if (successor_ == 0) return;
    hand_over_end_ms_ = now_ms_ + kHandOverMs;
    settle();
}

bool Group::is_responsive(ReplicaId id) const {
    const auto found = followers_.find(id);
    return id == id_ || (found != followers_.end() && found->second.responsive_until_ms > now_ms_);
}

bool Group::has_entry(uint64_t index, uint64_t term) const {
    return index <= log_.snapshot().index || log_.term_at(index) == term;
}

ReplicaId Group::leader() const {
    if (is_leader()) return id_;
    return now_ms_ < leader_heard_ms_ + kElectionMs ? leader_ : 0;
}

std::vector<Message> Group::take_messages() {
    if (vote_change_ <= stored_change_) return std::exchange(messages_, {});
    if (messages_.size() > kHeldMessagesMax) messages_.clear();
    return {};
}

// Carries out the result of a step, to which `entries` or `snapshot` were passed.
void Group::take(const shim_update& update, std::span<const Entry> entries,
                 const Snapshot* snapshot) {
    const shim_state before = std::exchange(state_, shim_get_state(shim_.get()));
    if (state_.term != before.term || state_.role != before.role) {
        leader_ = successor_ = 0;
        followers_.clear();
        round_began_ms_ = 0;
    }
    if (update.has_new_vote) vote_change_ = store({}, true);
    if (update.installs) install(*snapshot);
    if (update.count != 0) {
        const Entry first_of_term = {state_.term};  // the only entry that libraft makes itself
        write_entries(update.first_index,
                      entries.empty() ? std::span(&first_of_term, 1) : entries.last(update.count));
    }
    commit_ = std::max(commit_, state_.commit);
    for (size_t i = 0; i < update.message_count; ++i) send_prepared(shim_sent(shim_.get(), i));
}

void Group::write_entries(uint64_t first_index, std::span<const Entry> entries) {
    const uint64_t old_end = log_.last_index() + 1;
    if (first_index < old_end) {
        // Earlier writes of these indexes say nothing about the new entries.
        for (auto& [number, index] : unstored_) index = std::min(index, first_index - 1);
        stored_index_ = std::min(stored_index_, first_index - 1);
    }
    log_.write(first_index, entries);
    const uint64_t number = store({.erase_begin = first_index,
                                   .erase_end = old_end,
                                   .first_index = first_index,
                                   .entries = {entries.begin(), entries.end()}},
                                  false);
    unstored_.emplace_back(number, log_.last_index());
}

void Group::install(const Snapshot& snapshot) {
    LogChange change = {.erase_begin = log_.snapshot().index + 1,
                        .erase_end = log_.last_index() + 1};
    log_ = Log(snapshot);
    unstored_.clear();
    stored_index_ = 0;
    commit_ = snapshot.index;
    committed_configuration_ = snapshot.configuration_index;
    install_change_ = store(std::move(change), true);
}

uint64_t Group::store(LogChange change, bool with_header) {
    change.number = ++last_change_;
    if (with_header) change.header = Header{state_.term, state_.voted_for, log_.snapshot()};
    changes_.push_back(std::move(change));
    return last_change_;
}

void Group::send_prepared(const shim_message& prepared) {
    Message out = {.type = static_cast<Message::Type>(prepared.type),
                   .to = prepared.peer,
                   .term = prepared.term,
                   .index = prepared.index,
                   .log_term = prepared.log_term,
                   .commit = prepared.commit,
                   .rejected = prepared.rejected,
                   .is_granted = prepared.is_granted,
                   .is_pre_vote = prepared.is_pre_vote,
                   .is_forced = prepared.is_forced};
    if (out.type == Message::Type::append)
        return send_entries(std::move(out), prepared.entry_count);
    if (out.type == Message::Type::install) {
        out.snapshot = std::make_shared<const Snapshot>(log_.snapshot());
    } else if (out.type == Message::Type::vote_result && !out.is_granted) {
        // G3: libraft answers a pre-vote with the term of the candidate, which would then never
        // learn that its term is too old.
        out.term = std::max(out.term, state_.term);
    }
    send(std::move(out));
}

// libraft sends all unconfirmed entries again if a follower misses one heartbeat. With large
// entries, that delays the next heartbeat too. So this continues after the entries that are on
// their way, until the follower rejects a message.
void Group::send_entries(Message message, size_t count) {
    const uint64_t match = match_index(message.to), last = message.index + count;
    uint64_t& sent = followers_[message.to].sent_index;
    if (sent > match && log_.term_at(sent) != 0) {
        message.index = sent;
        message.log_term = log_.term_at(sent);
    }
    for (uint64_t index = message.index + 1, bytes = 0; index <= last && bytes < kMessageBytesMax;
         ++index) {
        bytes += message.entries.emplace_back(log_.at(index)).bytes();
        sent = index;
    }
    message.is_in_log_order = !message.entries.empty() || message.index > match;
    // A heartbeat must not wait behind entries, so one for the confirmed entries overtakes them.
    if (message.entries.empty() && message.is_in_log_order && log_.term_at(match) != 0) {
        send({.to = message.to,
              .term = message.term,
              .index = match,
              .log_term = log_.term_at(match),
              .commit = message.commit});
    }
    send(std::move(message));
}

void Group::send(Message message) {
    message.from = id_;
    messages_.push_back(std::move(message));
}

void Group::submit(Entry entry) {
    ShimViews views;
    take(shim_submit(shim_.get(), views.of(entry)), std::span(&entry, 1));
}

void Group::commit_configuration() {
    if (log_.configuration_index() <= committed_configuration_) return;
    committed_configuration_ = log_.configuration_index();
    ShimViews views;
    take(
        shim_commit_members(shim_.get(), committed_configuration_, views.of(log_.configuration())));
}

// A leader with a stalled disk still sends heartbeats, but applies nothing. If entries are
// committed without it, the other voters can also elect a leader without it.
void Group::watch_disk() {
    if (!is_leader() || commit_ <= stored_index_) disk_ok_ms_ = now_ms_;
    if (now_ms_ < disk_ok_ms_ + kDiskStallMs) return;
    std::vector<ReplicaId> members;
    for (const Member& each : log_.configuration().members) members.push_back(each.id);
    hand_over(members);
}

// Makes the steps that follow from the state after an event.
void Group::settle() {
    // All founders have the first entry, and libraft would stop if it were overwritten.
    if (commit_ == 0 && log_.last_index() != 0) commit_ = 1;
    if (log_.configuration_index() <= commit_) commit_configuration();
    // G1: libraft omits the first entry of a term if all earlier ones are committed.
    if (is_leader() && log_.term_at(log_.last_index()) != state_.term) submit({state_.term});
    // libraft would ask the successor too early, and then wait for an election timeout.
    if (successor_ != 0 && match_index(successor_) == log_.last_index()) {
        take(shim_transfer(shim_.get(), std::exchange(successor_, 0)));
    }
    if (now_ms_ >= hand_over_end_ms_) successor_ = 0;
    advance_reads();
}

}  // namespace grape::net::raft
