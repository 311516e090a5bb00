// The part of Group that confirms commit indexes for linearizable reads (ReadIndex). After a read
// was requested, the leader asks the voters whether its term is still current. If a majority says
// so, no later leader can have committed anything before the request. Followers ask the leader to
// do this for them; the question of a voter counts as its answer. No clock is involved.
#include <algorithm>
#include <functional>

#include "net/raft/group.h"

namespace grape::net::raft {

uint64_t Group::request_read() {
    const uint64_t ticket = wanted_round_ = round_ + 1;
    advance_reads();
    return ticket;
}

void Group::announce_commit() {
    for (const Member& each : log_.configuration().members) {
        if (each.id == id_) continue;
        send({.type = Message::Type::commit,
              .to = each.id,
              .term = state_.term,
              .index = commit_,
              .log_term = log_.term_at(commit_),
              .is_in_log_order = true});
    }
}

void Group::receive_for_reads(const Message& message) {
    using Type = Message::Type;
    if (message.term != state_.term) return;
    if (is_leader() && log_.configuration().find(message.from) == nullptr) return;
    if (message.type == Type::probe) {
        send({.type = Type::probe_result,
              .to = message.from,
              .term = state_.term,
              .round = message.round});
    } else if (message.type == Type::commit) {
        if (message.log_term != 0 && log_.term_at(message.index) == message.log_term)
            commit_ = std::max(commit_, message.index);
        if (message.round > confirmed_round_ && message.round <= round_) {
            confirmed_round_ = message.round;
            confirmed_index_ = std::max(confirmed_index_, message.index);
        }
    } else if (is_leader() && message.type == Type::probe_result && message.round <= round_) {
        uint64_t& round = followers_[message.from].probed_round;
        round = std::max(round, message.round);
    } else if (is_leader() && message.type == Type::ask_commit) {
        const Configuration& members = log_.configuration();
        const bool are_majority =
            members.voters() <= 3 && members.is_voter(id_) && members.is_voter(message.from);
        if (are_majority && is_ready()) return confirm_to(message.from, message.round);
        Follower& follower = followers_[message.from];
        if (follower.ticket != 0) return;  // a newer ticket could delay the answer indefinitely
        follower.asked_round = message.round;
        follower.ticket = wanted_round_ = round_ + 1;
    }
}

void Group::confirm_to(ReplicaId follower, uint64_t round) {
    send({.type = Message::Type::commit,
          .to = follower,
          .term = state_.term,
          .index = commit_,
          .log_term = state_.term,
          .round = round,
          .is_in_log_order = commit_ > match_index(follower)});
}

// Asks only as many voters as a majority needs, those that answered last, unless that has failed.
void Group::probe(bool asks_all) {
    std::vector<std::pair<uint64_t, ReplicaId>> voters;
    for (const Member& each : log_.configuration().members) {
        if (each.is_voter && each.id != id_)
            voters.emplace_back(followers_[each.id].probed_round, each.id);
    }
    std::ranges::sort(voters, std::greater());
    const size_t needed = (voters.size() + 1) / 2;
    if (!asks_all && needed != 0 && voters[needed - 1].first + 1 == round_ &&
        log_.configuration().is_voter(id_))
        voters.resize(needed);
    for (const auto& [round, id] : voters)
        send({.type = Message::Type::probe, .to = id, .term = state_.term, .round = round_});
}

uint64_t Group::round_of_majority() const {
    std::vector<uint64_t> rounds;
    for (const Member& each : log_.configuration().members) {
        if (!each.is_voter) continue;
        const auto found = followers_.find(each.id);
        rounds.push_back(each.id == id_              ? round_
                         : found != followers_.end() ? found->second.probed_round
                                                     : 0);
    }
    std::ranges::sort(rounds, std::greater());
    return rounds[rounds.size() / 2];
}

void Group::advance_reads() {
    using Type = Message::Type;
    if (wanted_round_ <= confirmed_round_ || (is_leader() ? !is_ready() : leader() == 0)) return;
    if (is_leader() && round_of_majority() > confirmed_round_) {
        confirmed_round_ = round_of_majority();
        confirmed_index_ = commit_;
        for (auto& [id, follower] : followers_) {
            if (follower.ticket == 0 || follower.ticket > confirmed_round_) continue;
            follower.ticket = 0;
            confirm_to(id, follower.asked_round);
        }
    }
    // One round runs at a time, unless its messages seem to be lost.
    const bool is_running = round_ > confirmed_round_ && now_ms_ < round_began_ms_ + kHeartbeatMs;
    if (wanted_round_ <= confirmed_round_ || is_running) return;
    const bool is_repeated = round_++ > confirmed_round_;
    round_began_ms_ = now_ms_;
    if (!is_leader()) {
        return send(
            {.type = Type::ask_commit, .to = leader_, .term = state_.term, .round = round_});
    }
    probe(is_repeated);
    if (log_.configuration().voters() == 1) advance_reads();
}

}  // namespace grape::net::raft
