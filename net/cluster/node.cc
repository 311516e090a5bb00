#include "net/cluster/node.h"

#include <algorithm>

#include "net/cluster/membership.h"
#include "net/cluster/sleep.h"

namespace grape::net::cluster {

namespace {

constexpr uint64_t kReportEveryMs = 1000;
constexpr uint64_t kProposalTimeoutMs = 1000;  // what is still needed then is proposed again
constexpr uint64_t kNewsEveryMs = 150, kStepTimeoutMs = 10'000, kStopMsMax = 3000;
// A sleeping replica gets one of this many ticks, after a change and otherwise.
constexpr uint64_t kSleeperTicks = 5, kUndisturbedTicks = 100;
constexpr uint64_t kHangingMs = 5000;

Detour* detour_of(Message& message) {
    if (auto* attempt = std::get_if<Attempt>(&message)) return &attempt->detour;
    auto* answer = std::get_if<Answer>(&message);
    return answer == nullptr ? nullptr : &answer->detour;
}

// All founders of a group begin with the same log.
raft::StoredLog first_log(const Shard& shard, const Catalogue& catalogue) {
    auto configuration = std::make_shared<raft::Configuration>();
    for (const ReplicaId each : shard.founders) configuration->members.push_back({each, true});
    if (const uint64_t index = shard.fork_index; index != 0)
        return {{.term = 1, .snapshot = {index, 1, index, *configuration}}, {}};
    raft::StoredLog log = {{.term = 1, .snapshot = {}},
                           {{.term = 1, .configuration = configuration}}};
    if (shard.collection.empty()) return log;
    const std::vector<std::string> own = {catalogue.collections.at(shard.collection).seed};
    for (const std::string& seed : shard.seeds.empty() ? own : shard.seeds)
        log.entries.push_back({.term = 1, .command = std::make_shared<const std::string>(seed)});
    return log;
}

}  // namespace

Node::Node(StoredNode stored, const NodeOptions& options, uint64_t seed, uint64_t now_ms)
    : options_(options),
      random_(seed),
      splitter_(view_, [this](GroupId group, raft::Data command, Router::Done done) {
          send_write(group, std::move(command), kStepTimeoutMs, std::move(done));
      }) {
    view_.self = stored.id;
    view_.now_ms = now_ms;
    view_.catalogue = std::make_shared<const Catalogue>(std::move(stored.catalogue));
    follow_catalogue(stored);
    run_own_effects();
}

void Node::step(uint64_t now_ms, Event event) {
    view_.now_ms = now_ms;
    std::visit([this](auto& each) { handle(std::move(each)); }, event);
    run_own_effects();
    if (!newborn_.empty() || splitter_.has_frozen()) hurry_splits();
}

bool Node::leads_splits() const {
    const Replica* metadata = find_replica(kMetadataGroup);
    return metadata != nullptr && metadata->group().is_leader();
}

// Returns false if it is too early, because the replicas that must vote may not exist yet.
bool Node::start_election(GroupId group, bool& has_reported) {
    const Replica* replica = find_replica(group);
    if (replica == nullptr || replica->is_arbiter()) return true;
    if (!replica->has_data()) return false;
    if (!std::exchange(has_reported, true)) send_reports();
    const Replicas ready = view_.with_first_data(group);
    if (ready.size() <= view_.catalogue->shards.at(group).wanted.size() / 2) return false;
    if (ready.front() == replica->group().id() && replica->group().term() == 1)
        with_replica(key_of(group), [](Replica& own) { own.group().campaign(); });
    return true;
}

// Writes wait for these steps, so they do not wait for ticks.
void Node::hurry_splits() {
    for (auto each = newborn_.begin(); each != newborn_.end();)
        each = start_election(each->first, each->second) ? newborn_.erase(each) : std::next(each);
    splitter_.tick(leads_splits());
    run_own_effects();
}

Effects Node::take_effects() {
    seen_messages_ = seen_jobs_ = 0;
    return std::exchange(out_, {});
}

const Replica* Node::find_replica(GroupId group) const {
    const auto found = replicas_.find(group);
    return found == replicas_.end() ? nullptr : &found->second;
}

ReplicaKey Node::key_of(GroupId group) const {
    const Replica* replica = find_replica(group);
    return {group, replica == nullptr ? 0 : replica->group().id()};
}

template <typename Action>
void Node::with_replica(ReplicaKey key, const Action& action) {
    const auto found = replicas_.find(key.group);
    if (found == replicas_.end() || found->second.group().id() != key.id) return;
    Replica& replica = found->second;
    const bool was_leader = replica.group().is_leader(), was_quiet = replica.is_quiet();
    const bool was_faulty = replica.is_faulty();
    const uint64_t old_members = replica.group().log().configuration_index();
    replica.begin(view_.now_ms);
    action(replica);
    replica.finish();
    has_news_ |= was_leader != replica.group().is_leader() || (was_quiet && !replica.is_quiet());
    has_news_ |=
        key.group != kMetadataGroup && old_members != replica.group().log().configuration_index();
    has_news_ |= was_faulty != replica.is_faulty();
    router_.note(key.group, node_of(replica.group().leader()), replica.group().commit());
    if (!replica.is_asleep() || replica.is_disturbed(view_.now_ms + kReportEveryMs)) {
        restless_.insert(key.group);
    } else {
        restless_.erase(key.group);
        may_wake_ = true;
    }
}

template <typename ForReplica>
void Node::handle(ForReplica event) {
    with_replica(event.replica, [&](Replica& replica) { replica.handle(std::move(event)); });
}

// Delivers the messages to this node itself, and applies the entries of the metadata group.
void Node::run_own_effects() {
    while (seen_jobs_ < out_.jobs.size() || seen_messages_ < out_.messages.size()) {
        if (seen_jobs_ < out_.jobs.size()) {
            const auto job = out_.jobs.begin() + static_cast<ptrdiff_t>(seen_jobs_++);
            if (job->replica.group != kMetadataGroup) continue;
            const Job own = std::move(*job);
            out_.jobs.erase(job);
            --seen_jobs_;
            apply_to_catalogue(own);
            continue;
        }
        const auto next = out_.messages.begin() + static_cast<ptrdiff_t>(seen_messages_++);
        auto* raft = std::get_if<GroupMessage>(&next->second);
        if (raft != nullptr && raft->group == kMetadataGroup && raft->message.snapshot)
            raft->catalogue =
                std::make_shared<const std::string>(encode_catalogue(*view_.catalogue));
        Detour* const detour = detour_of(next->second);
        if (detour != nullptr && detour->origin == 0 && !view_.is_alive(next->first)) {
            if (const NodeId relay = view_.relay_to(next->first); relay != 0)
                detour->target = std::exchange(next->first, relay);
        }
        if (next->first != view_.self) continue;
        Received own = {view_.self, std::move(next->second)};
        out_.messages.erase(next);
        --seen_messages_;
        handle(std::move(own));
    }
}

void Node::apply_to_catalogue(const Job& job) {
    if (job.first_index > view_.catalogue->index + 1) return;  // an earlier job has failed
    Catalogue next = *view_.catalogue;
    std::vector<raft::Data> results;
    for (const raft::Entry& entry : job.entries) {
        raft::Data& result = results.emplace_back();
        if (job.first_index + results.size() - 1 <= next.index) continue;
        ++next.index;
        if (entry.command == nullptr) continue;
        const base::Result<Command> command = decode_command(*entry.command);
        if (!command.ok()) {
            out_.failure = command.status();
            return;
        }
        const base::Status applied = apply(next, *command);
        result = std::make_shared<const std::string>(encode_status(applied));
    }
    adopt(std::move(next));
    handle(Applied{job.replica, job.first_index, std::move(results)});
}

void Node::adopt(Catalogue catalogue) {
    if (catalogue.index <= view_.catalogue->index) return;
    out_.batch.catalogue = view_.catalogue =
        std::make_shared<const Catalogue>(std::move(catalogue));
    may_wake_ = true;
    StoredNode nothing;
    follow_catalogue(nothing);
}

void Node::follow_catalogue(StoredNode& stored) {
    const Catalogue& catalogue = *view_.catalogue;
    std::erase_if(view_.peers,
                  [&](const auto& each) { return !catalogue.nodes.contains(each.first); });
    for (const auto& [id, node] : catalogue.nodes)
        view_.peers.try_emplace(id, View::Peer{view_.now_ms, nullptr});
    std::erase_if(replicas_, [&](const auto& each) {
        const Shard* shard = catalogue.find_shard(each.first);
        const ReplicaId id = each.second.group().id();
        if (shard != nullptr && replica_on(shard->hosts, view_.self) == id) return false;
        out_.batch.dropped.push_back(id);
        settle_proposed_ms_.erase(each.first);
        restless_.erase(each.first);
        return true;
    });
    for (const auto& [group, shard] : catalogue.shards) {
        if (replica_on(shard.hosts, view_.self) == 0 || !shard.has_begun()) continue;
        if (!replicas_.contains(group)) {
            add_replica(group, shard, stored);
        } else if (shard.arbiter != find_replica(group)->arbiter()) {
            with_replica(key_of(group),
                         [id = shard.arbiter](Replica& own) { own.set_arbiter(id); });
        }
        replicas_.at(group).note_plan(shard);
    }
}

void Node::add_replica(GroupId group, const Shard& shard, StoredNode& stored) {
    const ReplicaId id = replica_on(shard.hosts, view_.self);
    const bool is_new = !stored.logs.contains(id);
    raft::StoredLog log = std::move(stored.logs[id]);
    if (is_new && replica_on(shard.founders, view_.self) == id)
        log = first_log(shard, *view_.catalogue);
    const uint64_t applied = group == kMetadataGroup ? view_.catalogue->index : stored.applied[id];
    replicas_.try_emplace(group, group,
                          raft::Group(id, std::move(log), is_new, random_(), view_.now_ms), applied,
                          options_.log, out_);
    with_replica({group, id}, [&](Replica& replica) {
        if (is_new && shard.founders.front() == id && shard.parent == 0) replica.group().campaign();
        if (stored.faulty.contains(id)) replica.distrust();
        replica.set_arbiter(shard.arbiter);
        if (is_new && shard.parent != 0) replica.expect_fork();
    });
    if (is_new && shard.parent != 0) newborn_[group] = false;
}

// Returns nothing unless a living member is new, or so far behind that it must fetch the data.
// Otherwise returns a number that changes while they get on.
std::optional<uint64_t> Node::copy_progress(GroupId group, const raft::Group& leader) const {
    std::optional<uint64_t> sum;
    if (group == kMetadataGroup || !leader.is_leader()) return sum;
    for (const raft::Member& each : leader.log().configuration().members) {
        const ReplicaReport* report = view_.report_of(group, each.id);
        if (report == nullptr || !view_.is_alive(node_of(each.id)) ||
            (each.is_voter && leader.match_index(each.id) >= leader.log().snapshot().index))
            continue;
        sum = sum.value_or(0) + report->fetched_bytes + report->applied;
    }
    return sum;
}

void Node::limit_logs() {
    uint64_t log_bytes = 0;
    const Replica* largest = nullptr;
    std::vector<std::pair<Replica*, uint64_t>> waiting;
    for (auto& [group, each] : replicas_) {
        log_bytes += each.log_bytes() - std::min(each.log_bytes(), 2 * options_.log.kept_bytes);
        if (largest == nullptr || each.log_bytes() > largest->log_bytes()) largest = &each;
        if (each.is_asleep()) continue;
        const std::optional<uint64_t> progress = copy_progress(group, each.group());
        progress ? waiting.push_back({&each, *progress}) : each.pace_writes(0, 0);
    }
    for (const auto& [each, progress] : waiting)
        each->pace_writes(options_.log.total_bytes / waiting.size(), progress);
    if (log_bytes <= options_.log.total_bytes) return;
    const ReplicaReport report = largest->report();
    with_replica({report.group, report.id}, [](Replica& replica) { replica.shrink_log(); });
}

void Node::check_data(GroupId group, Replica& replica) const {
    const Shard& shard = view_.catalogue->shards.at(group);
    if (replica.is_arbiter()) return replica.set_unneeded(view_.applied_by_all(group));
    if (replica.is_stalled() && !usage_.is_short) {
        if (const NodeId ahead = view_.ahead_of(group, replica.report().applied); ahead != 0)
            replica.overtake(ahead);
    }
    if (view_.outvotes(group, replica.measured())) replica.distrust();
    if (!replica.is_faulty()) return;
    Replicas sound, alive;
    for (const ReplicaId each : shard.settled) {
        const ReplicaReport* report = view_.report_of(group, each);
        if (node_of(each) == view_.self || (report != nullptr && report->is_faulty)) continue;
        sound.push_back(each);
        if (report != nullptr && view_.is_alive(node_of(each))) alive.push_back(each);
    }
    replica.set_sound(sound, alive);
}

bool Node::should_hand_over(GroupId group, const Replica& leader) const {
    return leader.is_stalled() || leader.is_faulty() || !leader.has_data() || stop_ms_ != 0 ||
           usage_.is_short ||
           (leader.stuck_ms() >= kHangingMs && view_.ahead_of(group, leader.report().applied) != 0);
}

// An old voter can lack its data too, for example after a split. If it has not reported, it counts
// only together with another one.
bool Node::wanted_have_data(GroupId group) const {
    const Shard& shard = view_.catalogue->shards.at(group);
    bool has_any = false;
    for (const ReplicaId each : shard.wanted) {
        const ReplicaReport* report = view_.report_of(group, each);
        if (report == nullptr ? !has(shard.settled, each) : report->applied == 0) return false;
        has_any |= report != nullptr;
    }
    return has_any;
}

void Node::tick_replica(GroupId group, const Replica& ticked) {
    const Shard& shard = view_.catalogue->shards.at(group);
    bool is_settled = false;
    with_replica({group, ticked.group().id()}, [&](Replica& replica) {
        check_data(group, replica);
        replica.set_rest(rest_of(view_, group, replica));
        replica.tick();
        if (replica.group().is_leader() && should_hand_over(group, replica)) {
            const Replicas successors = view_.successors(group);
            is_handing_over_ |= !successors.empty();
            replica.group().hand_over(successors);
        }
        is_settled =
            shard.is_moving &&
            follow_plan(replica.group(), shard, group == kMetadataGroup || wanted_have_data(group));
    });
    has_news_ |= shard.parent != 0;
    if (is_settled && view_.now_ms >= settle_proposed_ms_[group] + kProposalTimeoutMs) {
        settle_proposed_ms_[group] = view_.now_ms;
        propose(SettleShard{group, shard.epoch});
    }
}

bool Node::is_time_for_sleepers() {
    if (++ticks_ % kSleeperTicks != 0) return false;
    const std::vector<NodeId> before = std::exchange(recent_nodes_, recent_nodes(view_));
    return may_wake_ || before != recent_nodes_ || ticks_ % kUndisturbedTicks == 0;
}

void Node::handle(Tick) {
    const bool ticks_all = is_time_for_sleepers() || stop_ms_ != 0;
    is_handing_over_ = false;
    if (ticks_all) {
        for (const auto& [group, each] : replicas_) tick_replica(group, each);
        may_wake_ = false;
    } else {
        for (const GroupId group : std::vector(restless_.begin(), restless_.end())) {
            const Replica& each = replicas_.at(group);
            if (!each.is_asleep() || each.is_disturbed(view_.now_ms)) tick_replica(group, each);
        }
    }
    if (ticks_all || restless_.upper_bound(kMetadataGroup) != restless_.end()) limit_logs();
    witnesses_.tick();
    router_.tick();
    splitter_.tick(leads_splits());
    const bool stops = stop_ms_ != 0 && (!is_handing_over_ || view_.now_ms >= stop_ms_);
    if (stops && !std::exchange(view_.has_stopped, true)) return send_reports();
    if (view_.now_ms >= reported_ms_ + (has_news_ ? kNewsEveryMs : kReportEveryMs)) send_reports();
    if (!view_.has_caught_up) view_.has_caught_up = is_up_to_date();
    if (view_.now_ms < next_governing_ms_ || find_replica(kMetadataGroup) == nullptr) return;
    next_governing_ms_ = view_.now_ms + kReportEveryMs;
    govern();
}

void Node::handle(Learned event) {
    base::Result<Catalogue> newer = decode_catalogue(*std::move(event.catalogue));
    if (newer.ok() && newer->cluster_id == view_.catalogue->cluster_id)
        adopt(std::move(newer).value());
}

void Node::handle(Stop) {
    stop_ms_ = view_.now_ms + kStopMsMax;
    send_reports();
}

void Node::handle(const Used& used) {
    has_news_ |= used.usage.is_short != usage_.is_short;
    usage_ = used.usage;
    for (auto& [group, replica] : replicas_) replica.handle(used);
}

void Node::handle(Call call) {
    witnesses_.takes(call) ? witnesses_.start(std::move(call)) : route(std::move(call));
}

void Node::route(Call call) {
    router_.start(std::move(call),
                  [this](const Outcome& outcome) { out_.outcomes.push_back(outcome); });
}

// A replica that is new, stalled, or without a majority may never catch up, and does not count.
bool Node::is_up_to_date() const {
    return view_.reaches_majority(kMetadataGroup) &&
           std::ranges::all_of(replicas_, [this](const auto& each) {
               const auto& [group, replica] = each;
               const ReplicaReport own = replica.report();
               const bool counts =
                   group == kMetadataGroup || replica.is_arbiter() ||
                   replica_on(view_.catalogue->shards.at(group).settled, view_.self) != 0;
               if (!counts || own.is_stalled || !view_.catalogue->shards.at(group).is_listed() ||
                   !view_.reaches_majority(group))
                   return true;
               const ReplicaReport* leader = view_.leader_of(group);
               return leader != nullptr && !replica.refuses_reads() &&
                      (replica.is_arbiter() ? own.commit : own.applied) >= leader->commit;
           });
}

void Node::govern() {
    const Catalogue& catalogue = *view_.catalogue;
    // Older nodes are refused, so this step need not wait for the reports of missing nodes.
    if (catalogue.format < kOldestPeerFormat) {
        if (options_.format >= kOldestPeerFormat)
            propose(RaiseFormat{kOldestPeerFormat, catalogue.last_node});
        return;
    }
    const auto own = catalogue.nodes.find(view_.self);
    if (own != catalogue.nodes.end() &&
        (own->second.zone != options_.zone || own->second.is_gateway != options_.is_gateway))
        propose(DescribeNode{view_.self, options_.zone, options_.is_gateway});
    if (!find_replica(kMetadataGroup)->group().can_change()) return;
    uint64_t format = options_.format;
    for (const auto& [id, peer] : view_.peers)
        format = std::min(format, view_.report_from(id).format);
    if (format > catalogue.format) return propose(RaiseFormat{format, catalogue.last_node});
    if (const std::optional<Command> move = next_move(view_, options_.balance)) {
        view_.last_move_ms = view_.now_ms;
        propose(*move);
    }
}

void Node::send_reports() {
    reported_ms_ = view_.now_ms;
    has_news_ = false;
    Report report = {{}, options_.format, usage_, false, stop_ms_ != 0, view_.has_stopped};
    report.replicas.reserve(replicas_.size());
    for (const auto& [group, replica] : replicas_) report.replicas.push_back(replica.report());
    for (const auto& [id, peer] : view_.peers) {
        if (id != view_.self && (!view_.is_alive(id) || !view_.is_heard(id)))
            report.silent.push_back(id);
    }
    for (const auto& [id, peer] : view_.peers) {
        if (id == view_.self) continue;
        Message& sent = out_.messages.emplace_back(id, report).second;
        std::get<Report>(sent).is_unheard = !view_.is_heard(id);
    }
    if (view_.peers.contains(view_.self)) receive(view_.self, std::move(report));
}

void Node::propose(const Command& command) {
    send_write(kMetadataGroup, encode_command(command), kProposalTimeoutMs, nullptr);
}

void Node::send_write(GroupId group, raft::Data command, uint64_t timeout_ms, Router::Done done) {
    router_.start({random_() | 1, group, Level::quorum, std::move(command), timeout_ms},
                  std::move(done));
}

void Node::handle(Received received) {
    if (const auto peer = view_.peers.find(received.from); peer != view_.peers.end()) {
        has_news_ |= !view_.is_heard(received.from);
        const Report* report = std::get_if<Report>(&received.message);
        if (report == nullptr) report = &view_.report_from(received.from);
        peer->second.heard_ms = view_.now_ms;
        if (!report->is_unheard) peer->second.reached_ms = view_.now_ms;
    }
    if (pass_on(received.from, received.message)) return;
    std::visit([&](auto& each) { receive(received.from, std::move(each)); }, received.message);
}

bool Node::pass_on(NodeId& from, Message& message) {
    Detour* const detour = detour_of(message);
    if (detour == nullptr) return false;
    if (detour->origin != 0) from = detour->origin;
    const NodeId target = std::exchange(*detour, {from, 0}).target;
    if (target != 0) out_.messages.emplace_back(target, std::move(message));
    return target != 0;
}

void Node::receive(NodeId from, GroupMessage message) {
    if (node_of(message.message.from) != from) return;
    const ReplicaKey key = {message.group, message.message.to};
    if (message.catalogue != nullptr && message.group == kMetadataGroup)
        handle(Learned{std::move(message.catalogue)});
    with_replica(key, [&](Replica& replica) { replica.receive(std::move(message.message)); });
}

void Node::receive(NodeId from, const Answer& answer) {
    if (!witnesses_.receive(from, answer)) router_.receive(from, answer);
}

void Node::receive(NodeId from, Attempt attempt) {
    if (attempt.level == Level::logged) {
        const Replica* replica = find_replica(attempt.group);
        const uint64_t index = replica ? replica->group().log().last_index() : UINT64_MAX;
        out_.messages.emplace_back(
            from, Answer{attempt.group, attempt.call, Answer::Kind::logged, 0, index});
        return;
    }
    // A command that no node can read would stop all of them.
    const bool is_command = attempt.group == kMetadataGroup && attempt.request != nullptr;
    if (find_replica(attempt.group) == nullptr || attempt.call == 0 ||
        (is_command && !decode_command(*attempt.request).ok())) {
        out_.messages.emplace_back(from, Answer{attempt.group, attempt.call});
        return;
    }
    // After a split that version 0.4 has begun, the shard refuses writes for its old slots.
    const Shard& shard = view_.catalogue->shards.at(attempt.group);
    if (attempt.level == Level::async && shard.child != 0 && shard.heir == 0)
        attempt.level = Level::quorum;
    with_replica(key_of(attempt.group), [&](Replica& replica) { replica.attempt(from, attempt); });
}

void Node::receive(NodeId from, Report report) {
    if (!view_.peers.contains(from)) return;
    const Report& old = view_.report_from(from);
    may_wake_ |= report.replicas != old.replicas || report.is_avoided() != old.is_avoided();
    for (const ReplicaReport& each : report.replicas) {
        // A local replica knows its leader sooner.
        const bool names_leader = each.is_leader && !replicas_.contains(each.group);
        router_.note(each.group, names_leader ? from : 0, each.commit);
    }
    view_.note_report(from, std::move(report));
}

void Node::handle(Stored stored) {
    std::map<GroupId, std::pair<ReplicaKey, uint64_t>> last;  // one step for each replica is enough
    for (const auto& [key, change] : stored.batch.changes) last[key.group] = {key, change.number};
    for (const auto& [group, each] : last) {
        with_replica(each.first,
                     [number = each.second](Replica& replica) { replica.group().stored(number); });
    }
    if (stored.batch.catalogue != nullptr)
        handle(Synced{key_of(kMetadataGroup), stored.batch.catalogue->index});
}

}  // namespace grape::net::cluster
