#include "tests/simulation/world.h"

#include <algorithm>

#include "net/cluster/revival.h"

namespace grape::simulation {

using cluster::Job;

void change_log(raft::StoredLog& log, const raft::LogChange& change) {
    std::vector<raft::Entry>& entries = log.entries;
    const uint64_t first = log.header.snapshot.index + 1, end = first + entries.size();
    if (change.erase_begin < change.erase_end) {
        require(change.erase_begin == first || change.erase_end == end, "a gap in a log");
        entries.erase(entries.begin() + static_cast<ptrdiff_t>(change.erase_begin - first),
                      entries.begin() + static_cast<ptrdiff_t>(change.erase_end - first));
    }
    if (change.header) log.header = *change.header;
    if (change.entries.empty()) return;
    require(change.first_index == first + entries.size(), "a gap in a log");
    entries.insert(entries.end(), change.entries.begin(), change.entries.end());
}

World::World(uint64_t seed, const cluster::NodeOptions& options, Counts& counts)
    : oracle(counts), random_(seed), options_(options), counts_(counts) {}

void World::add_timer(uint64_t time_ms, size_t action) {
    timers_.push_back({time_ms, ++last_order_, action});
    std::push_heap(timers_.begin(), timers_.end());
}

World::Action& World::schedule(Machine* machine, uint64_t time_ms) {
    if (free_actions_.empty()) {
        free_actions_.push_back(actions_.size());
        actions_.emplace_back();
    }
    add_timer(time_ms, free_actions_.back());
    Action& action = actions_[free_actions_.back()];
    free_actions_.pop_back();
    action.machine = machine;
    action.start = machine == nullptr ? 0 : machine->start;
    return action;
}

void World::on(Machine& machine, uint64_t time_ms, std::function<void()> action) {
    schedule(&machine, time_ms).function = std::move(action);
}

void World::after(NodeId id, uint64_t delay_ms, std::function<void()> action) {
    schedule(id == 0 ? nullptr : &machines_.at(id), now_ms_ + delay_ms).function =
        std::move(action);
}

void World::run_action(size_t number) {
    Action& action = actions_[number];
    Machine* machine = action.machine;
    const bool has_crashed = machine != nullptr && machine->start != action.start;
    if (machine != nullptr && !has_crashed && now_ms_ <= machine->paused_until_ms)
        return add_timer(machine->paused_until_ms + 1, number);
    free_actions_.push_back(number);
    const std::function<void()> function = std::exchange(action.function, nullptr);
    if (has_crashed) return;
    if (function) return function();
    if (machine != nullptr) step(*machine, std::move(action.received));
}

void World::run_for(uint64_t duration_ms) {
    const uint64_t end_ms = now_ms_ + duration_ms;
    while (!timers_.empty() && timers_.front().time_ms <= end_ms) {
        std::pop_heap(timers_.begin(), timers_.end());
        const Timer timer = timers_.back();
        timers_.pop_back();
        now_ms_ = timer.time_ms;
        run_action(timer.action);
    }
    now_ms_ = end_ms;
}

void World::add_machine(NodeId id, const cluster::Catalogue& catalogue, uint64_t format,
                        std::string zone) {
    Machine& machine = machines_[id];
    machine.disk.id = id;
    machine.stored_catalogue = std::make_shared<const cluster::Catalogue>(catalogue);
    machine.format = format;
    machine.zone = std::move(zone);
    if (catalogue_ == nullptr) catalogue_ = machine.stored_catalogue;
    start(id);
}

void World::start(NodeId id) {
    Machine& machine = machines_.at(id);
    if (machine.node != nullptr) return;
    cluster::StoredNode stored = machine.disk;
    stored.catalogue = *machine.stored_catalogue;
    std::erase_if(machine.data,
                  [&](const auto& each) { return !stored.logs.contains(each.first); });
    for (const auto& [replica, data] : machine.data) stored.applied[replica] = data.durable.index;
    cluster::NodeOptions options = options_;
    options.format = machine.format;
    options.zone = machine.zone;
    machine.node = std::make_unique<cluster::Node>(std::move(stored), options, random_(), now_ms_);
    carry_out(machine);
    on(machine, now_ms_ + between(1, cluster::kTickMs), [this, &machine] { tick(machine); });
}

void World::stop(NodeId id) {
    const Machine& machine = machines_.at(id);
    if (machine.node == nullptr) return;
    tell(id, cluster::Stop{});
    while (!machine.node->view().has_stopped) run_for(10);
}

void World::upgrade(NodeId id) {
    const uint64_t format = std::exchange(machines_.at(id).format, kNextFormat);
    counts_.upgrades += format == kNextFormat ? 0 : 1;
}

void World::upgrade_all(NodeId lost) {
    for (const NodeId id : machines()) crash(id);
    for (auto& [id, machine] : machines_) machine.format = cluster::kFormat;
    for (const NodeId id : machines()) {
        if (id != lost) start(id);
    }
}

void World::crash(NodeId id) {
    Machine& machine = machines_.at(id);
    if (machine.node == nullptr) return;
    ++counts_.crashes;
    ++machine.start;
    machine.node.reset();
    machine.unstored.resize(between(0, machine.unstored.size()));
    for (const cluster::Batch& each : machine.unstored) store(machine, each);
    machine.unstored.clear();
    machine.unapplied.clear();
    machine.forks.clear();
    machine.halves.clear();
    for (auto& [replica, data] : machine.data) {
        data.current = data.durable = chance(500) ? data.current : data.durable;
    }
    for (const auto& [call, done] : machine.calls) oracle.forget_call(call);
    machine.calls.clear();
    machine.disk_free_ms = machine.applier_free_ms = machine.paused_until_ms = 0;
}

void World::pause(NodeId id, uint64_t duration_ms) {
    Machine& machine = machines_.at(id);
    machine.paused_until_ms = std::max(machine.paused_until_ms, now_ms_ + duration_ms);
}

void World::damage(cluster::ReplicaId replica) {
    machines_.at(cluster::node_of(replica)).data.erase(replica);
}

void World::tamper(cluster::ReplicaId replica) {
    Data& data = machines_.at(cluster::node_of(replica)).data[replica];
    data.current.is_changed = data.durable.is_changed = true;
}

std::function<void()> World::copy_disk(NodeId id) {
    Machine& machine = machines_.at(id);
    std::map<cluster::ReplicaId, Data> data = machine.data;
    for (auto& [replica, each] : data) each.current = each.durable;
    return [this, &machine, data, disk = machine.disk, catalogue = machine.stored_catalogue] {
        machine.data = data;
        machine.disk = disk;
        machine.stored_catalogue = catalogue;
        oracle.forget_votes(disk.id);
    };
}

void World::measure(Machine& machine) {
    for (const auto& [group, shard] : catalogue_->shards) {
        const cluster::ReplicaId id = cluster::replica_on(shard.hosts, machine.disk.id);
        const auto found = machine.data.find(id);
        if (found == machine.data.end()) continue;
        const ShardData& data = found->second.current;
        const cluster::Replica* replica = machine.node->find_replica(group);
        if (replica == nullptr || replica->measured().index == data.index) continue;
        step(machine, cluster::Measured{{group, id}, {data.index, data.hash + data.is_changed}});
    }
}

void World::tell(NodeId id, cluster::Event event) {
    if (node(id) != nullptr) step(machines_.at(id), std::move(event));
}

void World::stall(cluster::ReplicaKey replica, bool is_stalled) {
    tell(cluster::node_of(replica.id), cluster::Stalled{replica, is_stalled});
}

void World::forget(cluster::ReplicaKey replica) {
    tell(cluster::node_of(replica.id), cluster::Forget{replica, UINT64_MAX});
}

void World::call(NodeId id, cluster::Call call, std::function<void(const cluster::Outcome&)> done) {
    Machine& machine = machines_.at(id);
    if (machine.node == nullptr) return;
    call.id = random_() | 1;
    machine.calls[call.id] = std::move(done);
    oracle.note_call(call, now_ms_);
    on(machine, now_ms_, [this, &machine, call] { step(machine, call); });
}

raft::Data World::request_for(NodeId id, cluster::GroupId group) const {
    const cluster::Shard* shard =
        node(id) ? node(id)->view().catalogue->find_shard(group) : nullptr;
    return group == cluster::kMetadataGroup ? nullptr : client_request(shard ? shard->splits : 0);
}

std::vector<NodeId> World::machines() const {
    std::vector<NodeId> out;
    for (const auto& [id, machine] : machines_) out.push_back(id);
    return out;
}

const cluster::Node* World::node(NodeId id) const {
    const auto found = machines_.find(id);
    return found == machines_.end() ? nullptr : found->second.node.get();
}

const raft::Group* World::leader_of(cluster::GroupId group) const {
    const raft::Group* best = nullptr;
    for (const cluster::ReplicaId each : catalogue_->shards.at(group).hosts) {
        const cluster::Node* host = node(cluster::node_of(each));
        const cluster::Replica* replica = host == nullptr ? nullptr : host->find_replica(group);
        if (replica == nullptr || !replica->group().can_change()) continue;
        if (best == nullptr || replica->group().term() > best->term()) best = &replica->group();
    }
    return best;
}

ShardData World::data_of(cluster::ReplicaId replica, bool durable) {
    const auto machine = machines_.find(cluster::node_of(replica));
    if (machine == machines_.end() || !machine->second.data.contains(replica)) return {};
    const Data& data = machine->second.data[replica];
    return durable ? data.durable : data.current;
}

void World::tick(Machine& machine) {
    step(machine, cluster::Tick{});
    if (measures && now_ms_ % 1000 < cluster::kTickMs) measure(machine);
    if (now_ms_ % 1000 < cluster::kTickMs) make_halves(machine);
    on(machine, now_ms_ + cluster::kTickMs, [this, &machine] { tick(machine); });
}

void World::step(Machine& machine, cluster::Event&& event) {
    ++counts_.events;
    machine.node->step(now_ms_, std::move(event));
    carry_out(machine);
}

void World::carry_out(Machine& machine) {
    cluster::Effects effects = machine.node->take_effects();
    require(effects.failure.ok(), effects.failure.message());
    for (auto& [to, message] : effects.messages) send(machine, to, std::move(message));
    if (const auto& catalogue = effects.batch.catalogue) {
        oracle.note_catalogue(*catalogue);
        if (catalogue->index > catalogue_->index) {
            check_format(*catalogue);
            check_halves(*catalogue_, *catalogue);
            catalogue_ = catalogue;
        }
    }
    if (!effects.batch.empty()) {
        machine.unstored.push_back(std::move(effects.batch));
        machine.disk_free_ms = std::max(machine.disk_free_ms, now_ms_ + disk_ms(machine));
        on(machine, machine.disk_free_ms, [this, &machine] {
            cluster::Batch batch = std::move(machine.unstored.front());
            machine.unstored.pop_front();
            store(machine, batch);
            step(machine, cluster::Stored{std::move(batch)});
        });
    }
    counts_.outdated += effects.outdated.size();
    for (Job& job : effects.jobs) start_job(machine, std::move(job));
    for (const cluster::Outcome& each : effects.outcomes) {
        oracle.note_outcome(each, now_ms_, machine.node->view().catalogue->index);
        const auto done = std::move(machine.calls.extract(each.call).mapped());
        if (done) schedule(nullptr, now_ms_).function = [done, each] { done(each); };
    }
}

void World::check_format(const cluster::Catalogue& catalogue) const {
    for (const auto& [id, machine] : machines_) {
        require(machine.format >= catalogue.format || !catalogue.nodes.contains(id), "node ", id,
                " cannot read the format ", catalogue.format, " of the catalogue");
    }
}

void World::send(Machine& sender, NodeId to, cluster::Message&& message) {
    const NodeId from = sender.disk.id;
    if (observer) observer(from, to, message);
    const auto* raft = std::get_if<cluster::GroupMessage>(&message);
    if (raft != nullptr) oracle.note_sent(*raft, sender.disk);
    if (raft != nullptr && raft->group == cluster::kMetadataGroup &&
        weather.uninformed.contains(to))
        return;
    const auto target = machines_.find(to);
    if (target == machines_.end() || target->second.node == nullptr ||
        weather.cut_links.contains({from, to}) || chance(weather.lost_per_mille)) {
        return;
    }
    const auto deliver = [&](uint64_t time_ms, cluster::Message&& copy) {
        cluster::Received& received = schedule(&target->second, time_ms).received;
        received.from = from;
        received.message = std::move(copy);
    };
    // A real link repeats nothing. Raft must not depend on that, but the attempts of calls may.
    if (raft != nullptr && chance(weather.repeated_per_mille))
        deliver(now_ms_ + between(1, 5000), cluster::Message(message));
    if (chance(weather.late_per_mille))
        return deliver(now_ms_ + between(1, 3000), std::move(message));
    if (sender.link_free_ms.size() <= to) sender.link_free_ms.resize(to + 1);
    uint64_t& free_ms = sender.link_free_ms[to];
    free_ms = std::max(free_ms, now_ms_ + between(0, 3));
    deliver(free_ms, std::move(message));
}

uint64_t World::disk_ms(const Machine& machine) {
    const auto slow = weather.disk_ms_max.find(machine.disk.id);
    return between(0, slow == weather.disk_ms_max.end() ? 5 : slow->second);
}

void World::store(Machine& machine, const cluster::Batch& batch) {
    if (batch.catalogue != nullptr) machine.stored_catalogue = batch.catalogue;
    for (const auto& [key, change] : batch.changes) change_log(machine.disk.logs[key.id], change);
    for (const cluster::ReplicaId each : batch.dropped) {
        machine.disk.logs.erase(each);
        machine.data.erase(each);
    }
}

void World::start_job(Machine& machine, Job job) {
    if (job.kind == Job::Kind::cancel) return;
    uint64_t time_ms = now_ms_ + disk_ms(machine);
    if (job.kind == Job::Kind::fetch && job.node != machine.disk.id) time_ms += between(10, 2000);
    if (job.kind == Job::Kind::fetch && job.node == machine.disk.id) time_ms = now_ms_;
    if (job.kind == Job::Kind::renew)
        time_ms = std::max(time_ms, machine.applier_free_ms) + between(10, 2000);
    if (job.kind != Job::Kind::apply)
        return on(machine, time_ms,
                  [this, &machine, job = std::move(job)] { run_job(machine, job); });
    machine.unapplied.push_back(std::move(job));
    if (weather.apply_ms.contains(machine.disk.id)) time_ms += weather.apply_ms[machine.disk.id];
    machine.applier_free_ms = std::max(machine.applier_free_ms, time_ms);
    on(machine, machine.applier_free_ms, [this, &machine] {
        const Job oldest = std::move(machine.unapplied.front());
        machine.unapplied.pop_front();
        run_job(machine, oldest);
    });
}

void World::run_job(Machine& machine, const Job& job) {
    const cluster::Replica* replica = machine.node->find_replica(job.replica.group);
    if (replica == nullptr || replica->group().id() != job.replica.id) return;
    require(!replica->is_arbiter(), "the arbiter ", job.replica.id, " got a job");
    Data& data = machine.data[job.replica.id];
    if (job.kind == Job::Kind::apply) return apply(machine, job);
    if (job.kind == Job::Kind::fetch || job.kind == Job::Kind::renew) return fetch(machine, job);
    if (job.kind == Job::Kind::read)
        return step(machine,
                    cluster::Answered{job.replica, job.call,
                                      data.current.answer(job.request ? *job.request : "", false),
                                      data.current.index});
    data.durable = data.current;
    step(machine, cluster::Synced{job.replica, data.durable.index});
}

void World::apply(Machine& machine, const Job& job) {
    ShardData& data = machine.data[job.replica.id].current;
    require(job.first_index <= data.index + 1, "an entry was left out");
    std::vector<raft::Data> results;
    for (const raft::Entry& entry : job.entries) {
        raft::Data& result = results.emplace_back();
        if (job.first_index + results.size() - 1 <= data.index) continue;
        const uint64_t splits = data.ownership.splits;
        result = data.apply(entry);
        oracle.note_applied(job.replica.group, entry, data);
        const cluster::Ownership& state = data.ownership;
        const auto step = entry.command ? cluster::decode_step(*entry.command) : std::nullopt;
        if (state.fork_index == data.index && step->kind == cluster::SplitStep::Kind::freeze) {
            end_halves(machine, job.replica.group, data);
        } else if (state.fork_index == data.index) {
            oracle.note_fork(state.child, data);
            if (!chance(100)) machine.forks[state.child] = data;  // or the disk is too full
        }
        if (state.splits != splits) check_child(state.child, state.fork_index);
    }
    step(machine, cluster::Applied{job.replica, job.first_index, std::move(results),
                                   data.ownership.phase != cluster::Ownership::Phase::open});
}

// A copy takes some seconds, and may fail.
void World::make_halves(Machine& machine) {
    const std::shared_ptr<const cluster::Catalogue> catalogue = machine.node->view().catalogue;
    for (const auto& [group, shard] : catalogue->shards) {
        const cluster::ReplicaKey key = {group, shard.data_on(machine.disk.id)};
        if (shard.heir == 0 || key.id == 0) continue;
        cluster::Halved& own = machine.halves[group];
        if (own.child == shard.child || chance(500)) continue;
        const ShardData data = data_of(key.id, false);
        const bool fails = data.index == 0 || data.ownership.child >= shard.child || chance(100);
        own = {key, fails ? 0 : shard.child, fails};
        step(machine, cluster::Halved(own));
    }
}

// The halves get the same index, but none of the steps of the split.
void World::end_halves(Machine& machine, cluster::GroupId parent, const ShardData& data) {
    const cluster::Shard* shard = catalogue_->find_shard(parent);
    if (shard == nullptr || shard->child != data.ownership.child) return;
    ShardData half = data;
    half.ownership = {.splits = data.ownership.splits};
    for (const cluster::GroupId each : {shard->child, shard->heir}) {
        oracle.note_fork(each, half);
        if (machine.halves[parent].child == shard->child && !chance(50)) machine.forks[each] = half;
    }
}

void World::check_halves(const cluster::Catalogue& before, const cluster::Catalogue& now) {
    for (const auto& [group, shard] : before.shards) {
        const cluster::Shard* later = now.find_shard(group);
        if (shard.heir == 0 || later == nullptr || !later->is_retired) continue;
        for (const cluster::GroupId each : {shard.child, shard.heir}) {
            if (const cluster::Shard* half = now.find_shard(each))
                check_child(each, half->fork_index);
        }
    }
}

std::vector<cluster::GroupId> World::revive_without(const std::set<NodeId>& lost) {
    const auto stored_on = [](const Machine& machine) {
        cluster::StoredNode stored = machine.disk;
        stored.catalogue = *machine.stored_catalogue;
        for (const auto& [id, data] : machine.data) stored.applied[id] = data.durable.index;
        return stored;
    };
    // A split may already have decided to go on, because of copies that are lost now.
    for (const auto& [group, shard] : catalogue_->shards) {
        if (shard.fork_index != 0 && has_copies(shard, shard.fork_index))
            checked_children_.insert(group);
    }
    std::vector<cluster::Remains> remains;
    for (auto& [id, machine] : machines_) {
        crash(id);
        if (!lost.contains(id)) remains.push_back(cluster::remains_of(stored_on(machine)));
    }
    const uint64_t last_replica =
        (cluster::newest_catalogue(remains).last_serial + 1) * cluster::kNodeIdEnd;
    const cluster::Revival revival = cluster::revive(remains, random_());
    const cluster::Catalogue& catalogue =
        *(catalogue_ = std::make_shared<const cluster::Catalogue>(revival.catalogue));
    oracle.forget_after(cluster::kMetadataGroup, 0);
    std::vector<cluster::GroupId> gone;
    for (const auto& [group, shard] : catalogue.shards) {
        const auto loss = std::ranges::find(revival.losses, group, &cluster::Loss::group);
        uint64_t kept =
            loss == revival.losses.end() && shard.is_listed() ? oracle.acknowledged(group) : 0;
        for (const cluster::ReplicaId each : shard.hosts)
            kept = std::max(kept, data_of(each, true).index);
        if (loss != revival.losses.end() && loss->is_total) gone.push_back(group);
        if (shard.reviver != 0 || shard.founders.front() > last_replica ||
            loss != revival.losses.end())
            oracle.forget_after(group, std::max(kept, shard.fork_index));
    }
    for (auto& [id, machine] : machines_) {
        if (!catalogue.nodes.contains(id)) continue;
        machine.stored_catalogue = catalogue_;
        cluster::StoredNode stored = stored_on(machine);
        store(machine, cluster::follow_revival(stored));
        upgrade(id);
        start(id);
    }
    ++counts_.revivals;
    return gone;
}

bool World::has_copies(const cluster::Shard& child, uint64_t fork_index) {
    const auto count = std::ranges::count_if(child.wanted, [&](cluster::ReplicaId each) {
        return data_of(each, true).index >= fork_index &&
               machines_.at(cluster::node_of(each)).disk.logs.contains(each);
    });
    return static_cast<size_t>(count) > child.wanted.size() / 2;
}

// When the parent first deletes points, they must be as safe as an acknowledged write.
void World::check_child(cluster::GroupId child, uint64_t fork_index) {
    const cluster::Shard* shard = catalogue_->find_shard(child);
    if (shard == nullptr || !checked_children_.insert(child).second) return;
    require(has_copies(*shard, fork_index), "group ", child,
            " has too few copies of the points that its parent deletes");
}

void World::fetch(Machine& machine, const Job& job) {
    const bool renews = job.kind == Job::Kind::renew;
    if (!renews && machine.forks.contains(job.replica.group))
        return receive_copy(machine, job.replica,
                            machine.forks.extract(job.replica.group).mapped());
    const cluster::Node* source = job.node == machine.disk.id ? nullptr : node(job.node);
    const cluster::Replica* replica = source ? source->find_replica(job.replica.group) : nullptr;
    if (replica == nullptr || replica->refuses_reads() || replica->is_arbiter() ||
        weather.cut_links.contains({job.node, machine.disk.id})) {
        const uint64_t index = renews ? 0 : machine.data[job.replica.id].durable.index;
        return step(machine, cluster::Synced{job.replica, index, true});
    }
    on(machine, now_ms_ + weather.fetch_ms_min + between(0, 300),
       [this, &machine, renews, key = job.replica, copy = data_of(replica->group().id(), false)] {
           receive_copy(machine, key, copy, renews);
       });
}

void World::receive_copy(Machine& machine, cluster::ReplicaKey key, const ShardData& copy,
                         bool renews) {
    const cluster::Replica* replica = machine.node->find_replica(key.group);
    if (replica == nullptr || replica->group().id() != key.id) return;
    Data& data = machine.data[key.id];
    // The host runs the jobs of a replica in order.
    const auto is_own = [key](const Job& each) { return each.replica.id == key.id; };
    if (renews && (copy.index == 0 || std::ranges::any_of(machine.unapplied, is_own)))
        return step(machine, cluster::Synced{key, 0, true});
    counts_.renewals += renews ? 1 : 0;
    if (renews || copy.index > data.current.index) data.current = copy;
    data.durable = data.current;
    ++counts_.fetches;
    step(machine, cluster::Synced{key, data.durable.index, true});
}

}  // namespace grape::simulation
