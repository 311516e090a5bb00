#include "net/cluster/router.h"

#include <algorithm>

#include "net/cluster/commands.h"

namespace grape::net::cluster {

using base::Status;

namespace {

// An attempt without an answer is repeated after a delay, which doubles each time.
constexpr uint64_t kWriteDelayMs = 400, kReadDelayMs = 100, kDelayMsMax = 1000;
constexpr uint64_t kBytesPerMs = 10'000;  // large requests get more time
// A read may run for long, but does not wait that long for a replica that accepts it.
constexpr uint64_t kUnacceptedReadMs = 15'000;
constexpr size_t kReadTargetsMax = 2;
constexpr uint64_t kRedirectsMax = 4;  // further ones wait for the next tick
constexpr uint64_t kBusyPercent = 70, kSparePercentMin = 20;
constexpr uint64_t kNoAnswer = UINT64_MAX;

}  // namespace

void Router::start(Call call, Done done) {
    const CallId id = call.id;
    Running running;
    running.done = std::move(done);
    running.started_ms = view_.now_ms;
    // The reads of a node prefer one replica, because replicas have different graphs, and the pages
    // of a search fit together only if they use the same one.
    running.turn = is_write(call.level) ? id : view_.self + call.group;
    if (view_.catalogue->find_shard(call.group) != nullptr) {
        const Hint& hint = hints_[call.group];
        if (is_write(call.level)) call.index = hint.commit;
        running.delay_ms = is_write(call.level)
                               ? kWriteDelayMs
                               : std::clamp(4 * hint.read_ms, kReadDelayMs, kDelayMsMax);
    }
    running.call = std::move(call);
    if (advance(running)) running_.emplace(id, std::move(running));
}

void Router::note(GroupId group, NodeId leader, uint64_t commit) {
    const auto found = hints_.find(group);
    if (found == hints_.end() && view_.catalogue->find_shard(group) == nullptr) return;
    Hint& hint = found == hints_.end() ? hints_[group] : found->second;
    if (leader != 0) hint.leader = leader;
    hint.commit = std::max(hint.commit, commit);
}

void Router::receive(NodeId from, const Answer& answer) {
    const auto found = running_.find(answer.call);
    if (found == running_.end() || found->second.call.group != answer.group) return;
    Running& running = found->second;
    if (answer.kind == Answer::Kind::shown) {
        if (note_shown(running, from, answer.index) && !advance(running)) running_.erase(found);
        return;
    }
    const Level level = running.call.level;
    note(answer.group, answer.leader, level == Level::async ? 0 : answer.index);
    if (answer.kind == Answer::Kind::done) {
        uint64_t& read_ms = hints_[answer.group].read_ms;
        if (!is_write(level)) read_ms = (7 * read_ms + view_.now_ms - running.started_ms) / 8;
        if (running.done) running.done({answer.call, {}, answer.index, answer.result});
        std::erase(running.targets, from);
        end_reads(running);
        running_.erase(found);
        return;
    }
    if (answer.kind != Answer::Kind::uncertain && running.open_attempts != 0)
        --running.open_attempts;
    running.refused_by = from;
    // A new leader may remember fewer calls than this replica, for example after a restart.
    if (answer.kind == Answer::Kind::refused && is_write(level))
        running.call.index = std::max(running.call.index, answer.index);
    // Otherwise the index may change only while no attempt can have had an effect.
    if (answer.kind == Answer::Kind::too_old && running.open_attempts == 0) {
        running.call.index = answer.index;
        running.refused_by = 0;
    }
    if (std::erase(running.targets, from) == 0 || !running.targets.empty()) return;
    running.next_attempt_ms = view_.now_ms;
    if (++running.redirects <= kRedirectsMax && !advance(running)) running_.erase(found);
}

void Router::cancel(CallId call) {
    const auto found = running_.find(call);
    if (found == running_.end() || is_write(found->second.call.level)) return;
    end_reads(found->second);
    fail(found->second, Status::make_cancelled("the request was cancelled"));
    running_.erase(found);
}

// Tells the replicas that have not answered a read that its result is no longer needed.
void Router::end_reads(const Running& running) {
    const Call& call = running.call;
    if (is_write(call.level) || call.request == nullptr) return;
    for (const NodeId each : running.targets)
        out_.messages.emplace_back(each, Attempt{call.group, call.id, Level::cancelled});
}

void Router::tick() {
    for (auto each = running_.begin(); each != running_.end();) {
        each->second.redirects = 0;
        each = advance(each->second) ? std::next(each) : running_.erase(each);
    }
    if (std::exchange(seen_index_, view_.catalogue->index) == view_.catalogue->index) return;
    std::erase_if(hints_, [this](const auto& each) {
        return view_.catalogue->find_shard(each.first) == nullptr;
    });
}

bool Router::advance(Running& running) {
    const Call& call = running.call;
    const Shard* shard = view_.catalogue->find_shard(call.group);
    if (shard == nullptr) {
        fail(running, running.open_attempts != 0 && running.is_split
                          ? Status::make_unknown_outcome("a shard was split before it confirmed ",
                                                         "the write, which may have been applied")
                          : Status::make_not_found("the collection was deleted"));
        return false;
    }
    running.is_split = shard->heir != 0 || shard->is_retired;
    // Waiting writes would occupy the threads that the writes to other shards need.
    if (is_write(call.level) && running.open_attempts == 0 && view_.refuses_writes(call.group)) {
        fail(running, Status::make_full("a shard of '", name_in_shards(shard->collection),
                                        "' takes no writes, because its nodes lack disk space or ",
                                        "cannot apply an earlier write; see /health"));
        return false;
    }
    const auto is_alive = [this](NodeId each) { return view_.is_alive(each); };
    const bool may_be_running =
        is_write(call.level) || std::ranges::any_of(running.targets, is_alive);
    const uint64_t timeout_ms =
        may_be_running ? call.timeout_ms : std::min(call.timeout_ms, kUnacceptedReadMs);
    if (view_.now_ms >= running.started_ms + timeout_ms) {
        end_reads(running);
        const std::string what =
            call.group == kMetadataGroup
                ? "the catalogue of the cluster"
                : base::cat("a shard of '", name_in_shards(shard->collection), "'");
        fail(running, running.open_attempts == 0
                          ? Status::make_busy(what, " has too few reachable replicas, or is busy")
                          : Status::make_unknown_outcome(
                                what, " has not confirmed the write, which may still be applied"));
        return false;
    }
    const NodeId leader = hints_[call.group].leader;
    const bool has_new_leader = is_write(call.level) && !running.targets.empty() && leader != 0 &&
                                leader != running.targets.front() && leader != running.refused_by;
    if (view_.now_ms < running.next_attempt_ms && !has_new_leader) return true;
    if (!running.targets.empty()) running.delay_ms = std::min(2 * running.delay_ms, kDelayMsMax);
    const uint64_t bytes = call.request == nullptr ? 0 : call.request->size();
    running.next_attempt_ms = view_.now_ms + running.delay_ms + bytes / kBytesPerMs;
    is_write(call.level) ? send_write(running, *shard) : send_read(running, *shard);
    return true;
}

void Router::send_write(Running& running, const Shard& shard) {
    const Hint& hint = hints_[running.call.group];
    NodeId to = hint.leader;
    if (to == 0 || to == running.refused_by || (!view_.is_alive(to) && view_.relay_to(to) == 0))
        to = next_node(running, shard);
    running.refused_by = 0;
    if (running.open_attempts == 0) running.call.index = std::max(running.call.index, hint.commit);
    // After a start, the index may be too old. It could not be corrected if this attempt were lost,
    // so the call waits for a node that is known to run.
    const auto peer = view_.peers.find(to);
    if (to != hint.leader && to != view_.self && peer != view_.peers.end() &&
        peer->second.report == nullptr) {
        running.targets.clear();
        running.next_attempt_ms = view_.now_ms;
        return;
    }
    running.targets = {to};
    ++running.open_attempts;
    send(running, to);
}

void Router::send_read(Running& running, const Shard& shard) {
    std::vector<NodeId>& targets = running.targets;
    std::erase_if(targets, [this](NodeId each) { return !view_.is_alive(each); });
    const bool is_first = targets.empty() && running.refused_by == 0;
    const NodeId to = running.call.node != 0 ? running.call.node
                      : is_first && replica_on(shard.settled, view_.self) != 0
                          ? view_.self
                          : next_node(running, shard);
    if (targets.size() < kReadTargetsMax && std::ranges::count(targets, to) == 0)
        targets.push_back(to);
    // An earlier attempt may be lost. A replica ignores one that is still running.
    for (const NodeId each : targets) send(running, each);
    if (running.call.level == Level::linearizable && view_.is_stuck(running.call.group))
        ask_what_was_shown(running, shard);
}

// An answer does not name its epoch, so a call asks only within one.
void Router::ask_what_was_shown(Running& running, const Shard& shard) {
    if (running.shown.empty()) {
        running.epoch = shard.epoch;
        for (const NodeId each : nodes_of(shard.settled)) running.shown[each] = kNoAnswer;
    }
    const Call& call = running.call;
    for (const auto& [node, index] : running.shown) {
        if (index == kNoAnswer)
            out_.messages.emplace_back(node,
                                       Attempt{call.group, call.id, Level::shown, running.epoch});
    }
}

bool Router::note_shown(Running& running, NodeId from, uint64_t index) const {
    if (running.call.level != Level::linearizable || !running.shown.contains(from)) return false;
    running.shown[from] = index;
    for (const auto& [node, each] : running.shown) index = std::max(index, each);
    if (index == kNoAnswer) return false;
    running.call.level = Level::session;
    running.call.index = index;
    running.next_attempt_ms = view_.now_ms;
    return true;
}

// Takes the replicas in turn. Skips dead ones and those without data, unless there is no other
// choice.
NodeId Router::next_node(Running& running, const Shard& shard) const {
    const bool is_read = !is_write(running.call.level);
    const bool may_divert = is_read && running.targets.empty() && running.refused_by == 0;
    const NodeId other = may_divert ? least_busy(shard) : 0;
    for (size_t tried = 0; tried < shard.hosts.size(); ++tried) {
        const ReplicaId replica = shard.hosts[++running.turn % shard.hosts.size()];
        const NodeId node = node_of(replica);
        const ReplicaReport* report = view_.report_of(running.call.group, replica);
        const bool is_taken = is_read && std::ranges::count(running.targets, node) != 0;
        const bool is_voter = replica_on(shard.settled, node) != 0 ||
                              (report != nullptr && report->is_voter && report->applied != 0);
        if (!view_.is_alive(node) || !is_voter || is_taken || node == running.refused_by) continue;
        if (other == 0) return node;
        if (!view_.report_from(node).is_avoided())
            return should_spare(running, node, other) ? other : node;
    }
    return node_of(shard.hosts[++running.turn % shard.hosts.size()]);
}

// Returns 0 if all voters are dead or avoided.
NodeId Router::least_busy(const Shard& shard) const {
    std::pair<uint64_t, NodeId> best = {UINT64_MAX, 0};
    for (const ReplicaId each : shard.settled) {
        const Report& report = view_.report_from(node_of(each));
        if (view_.is_alive(node_of(each)) && !report.is_avoided())
            best = std::min(best, {report.usage.cpu_percent, node_of(each)});
    }
    return best.second;
}

// A busy node is spared only a part of its reads, or all senders would overload the other one.
bool Router::should_spare(const Running& running, NodeId node, NodeId other) const {
    const uint64_t cpu = view_.report_from(node).usage.cpu_percent;
    const uint64_t gap = cpu - std::min(cpu, view_.report_from(other).usage.cpu_percent);
    return cpu >= kBusyPercent && gap >= kSparePercentMin && running.call.id * 61 % 100 < gap / 2;
}

void Router::send(const Running& running, NodeId to) {
    const Call& call = running.call;
    out_.messages.emplace_back(
        to, Attempt{call.group, call.id, call.level, call.index, call.request, {}, call.span});
}

void Router::fail(const Running& running, Status status) {
    if (running.done) running.done({running.call.id, std::move(status)});
}

}  // namespace grape::net::cluster
