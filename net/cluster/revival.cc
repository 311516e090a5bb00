#include "net/cluster/revival.h"

#include <algorithm>

#include "core/base/check.h"
#include "net/cluster/commands.h"
#include "net/raft/log.h"

namespace grape::net::cluster {

namespace {

constexpr size_t kMetadataVotersMax = 5;
constexpr uint64_t kLostIndex = 3;  // any index that an empty replica has not applied

raft::Log log_of(const raft::StoredLog& stored) {
    raft::Log log(stored.header.snapshot);
    log.write(log.last_index() + 1, stored.entries);
    return log;
}

// Returns whether the voters among `present` are a majority, also without the replica `absent`.
bool can_elect(const Replicas& voters, const Replicas& present, ReplicaId absent = 0) {
    const auto count = std::ranges::count_if(
        voters, [&](ReplicaId id) { return id != absent && has(present, id); });
    return static_cast<size_t>(count) > voters.size() / 2;
}

class Reviver {
  public:
    explicit Reviver(const std::vector<Remains>& all) : out_{newest_catalogue(all), false, {}} {
        for (const Remains& each : all) {
            index_ = std::max(index_, each.catalogue.index);
            if (!out_.catalogue.nodes.contains(each.node)) continue;
            survivors_.insert(each.node);
            replicas_.insert(each.replicas.begin(), each.replicas.end());
        }
    }

    Revival run(uint64_t cluster_id);

  private:
    bool is_lost(ReplicaId id) const { return !survivors_.contains(node_of(id)); }
    bool is_lost_majority(const Replicas& voters) const;
    ReplicaId choose(const Replicas& hosts) const;
    void revive_shard(GroupId group, Shard& shard);
    void give_up(GroupId group, Shard& shard);
    void found_metadata();

    Revival out_;
    uint64_t index_ = 0;
    std::set<NodeId> survivors_;
    std::map<ReplicaId, ReplicaRemains> replicas_;
};

bool Reviver::is_lost_majority(const Replicas& voters) const {
    const auto lost = std::ranges::count_if(voters, [this](ReplicaId id) { return is_lost(id); });
    return static_cast<size_t>(lost) > voters.size() / 2;
}

// Returns the best log that continues the data of some survivor, or 0. Data that is ahead of its
// own log has an unknown term, so it counts only if there is nothing else.
ReplicaId Reviver::choose(const Replicas& hosts) const {
    std::pair<uint64_t, ReplicaId> ahead;
    uint64_t applied = 0;
    for (const auto& [id, each] : replicas_) {
        if (!has(hosts, id)) continue;
        if (each.applied > each.last_index) ahead = std::max(ahead, {each.applied, id});
        if (each.applied <= each.last_index) applied = std::max(applied, each.applied);
    }
    std::tuple<uint64_t, uint64_t, uint64_t, ReplicaId> best;
    for (const auto& [id, each] : replicas_) {
        if (has(hosts, id) && each.applied <= each.last_index && each.snapshot_index <= applied &&
            each.last_index >= std::max<uint64_t>(applied, 1))
            best = std::max(best, {each.last_term, each.last_index, each.applied, id});
    }
    return std::get<3>(best) != 0 ? std::get<3>(best) : ahead.second;
}

void Reviver::revive_shard(GroupId group, Shard& shard) {
    bool may_lack_writes = is_lost_majority(shard.with_arbiter(shard.settled));
    const size_t factor = shard.factor();
    // During a move, any of the hosts may have been the voters.
    if (std::erase_if(shard.hosts, [this](ReplicaId id) { return is_lost(id); }) != 0)
        may_lack_writes |= shard.is_moving;
    const ReplicaId chosen = choose(shard.hosts);
    if (chosen == 0) return give_up(group, shard);
    const ReplicaRemains& best = replicas_.at(chosen);
    // A split may have been finished, and its halves have got writes.
    may_lack_writes |= is_lost_majority(best.voters) || (out_.may_lack_changes && shard.child != 0);
    const auto position = [](const ReplicaRemains& each) {
        return std::pair(each.last_term, each.last_index);
    };
    const auto is_beyond = [&](ReplicaId id) {
        const auto other = replicas_.find(id);
        return id != chosen && other != replicas_.end() &&
               (position(other->second) > position(best) || best.applied > best.last_index ||
                other->second.applied > best.last_index);
    };
    const bool has_better = std::ranges::any_of(shard.hosts, is_beyond);
    if (has_better || best.applied > best.last_index || !can_elect(best.voters, shard.hosts)) {
        may_lack_writes |= has_better;
        shard.reviver = chosen;
        for (const ReplicaId id : shard.hosts) {
            if (replicas_.contains(id))
                shard.revived_term = std::max(shard.revived_term, replicas_.at(id).term + 1);
        }
        const Replicas present = shard.hosts;
        // These could elect a second leader, or have committed what the reviver overwrites.
        std::erase_if(shard.hosts, [&](ReplicaId id) {
            return id != chosen && (!replicas_.contains(id) || has_better ||
                                    can_elect(replicas_.at(id).voters, present, chosen));
        });
        if (has_better && best.applied < best.snapshot_index) return give_up(group, shard);
    }
    if (!has(shard.hosts, shard.arbiter) || shard.hosts.size() == 1) shard.arbiter = 0;
    shard.wanted = shard.hosts;
    std::erase(shard.wanted, shard.arbiter);
    shard.settled = shard.wanted;
    shard.drops_arbiter = shard.arbiter != 0 && shard.wanted.size() != 2;
    shard.replicas = shard.wanted.size() == factor ? 0 : static_cast<uint32_t>(factor);
    // A lost leader may have followed later plans.
    shard.epoch += kNodeIdEnd;
    shard.is_moving = true;
    if (may_lack_writes && shard.is_listed())
        out_.losses.push_back({group, false, best.last_write_ms});
}

// An empty shard would give wrong answers, so this one waits for data until it is restored.
void Reviver::give_up(GroupId group, Shard& shard) {
    Catalogue& catalogue = out_.catalogue;
    const auto stores = [&](NodeId node) { return !catalogue.nodes.at(node).is_gateway; };
    const NodeId node = std::ranges::max(survivors_, {}, stores);
    shard.replicas = shard.factor() == 1 ? 0 : static_cast<uint32_t>(shard.factor());
    shard.founders = shard.wanted = shard.hosts = shard.settled = {catalogue.new_replica(node)};
    shard.arbiter = shard.reviver = 0;
    shard.is_moving = shard.drops_arbiter = false;
    if (!shard.is_listed()) return;
    shard.fork_index = std::max(shard.fork_index, kLostIndex);
    for (const GroupId each : {std::exchange(shard.child, 0), std::exchange(shard.heir, 0)}) {
        if (each != 0) catalogue.shards.erase(each);
    }
    out_.losses.push_back({group, true});
}

void Reviver::found_metadata() {
    Catalogue& catalogue = out_.catalogue;
    Shard& shard = catalogue.shards.at(kMetadataGroup);
    shard = {};
    shard.fork_index = catalogue.index = std::max(index_ + 1, kLostIndex);
    for (const NodeId node : survivors_) {
        shard.hosts.push_back(catalogue.new_replica(node));
        (shard.wanted.size() < kMetadataVotersMax ? shard.wanted : shard.standbys)
            .push_back(shard.hosts.back());
    }
    shard.founders = shard.settled = shard.wanted;
    shard.epoch = 1;
    shard.is_moving = true;
}

Revival Reviver::run(uint64_t cluster_id) {
    GRAPE_DCHECK(!survivors_.empty());
    Catalogue& catalogue = out_.catalogue;
    const Shard& metadata = catalogue.shards.at(kMetadataGroup);
    out_.may_lack_changes = is_lost_majority(metadata.settled) || metadata.is_moving;
    catalogue.cluster_id = cluster_id;
    catalogue.format = kFormat;
    std::erase_if(catalogue.nodes,
                  [&](const auto& each) { return !survivors_.contains(each.first); });
    std::erase_if(catalogue.shards, [](const auto& each) { return each.second.is_retired; });
    // A parent comes before its children, so give_up() deletes only shards that follow.
    for (auto& [group, shard] : catalogue.shards) {
        if (group == kMetadataGroup) continue;
        shard.is_unwanted = shard.parent != 0;
        if (out_.may_lack_changes ||
            std::ranges::any_of(shard.hosts, [this](ReplicaId id) { return is_lost(id); }))
            revive_shard(group, shard);
    }
    found_metadata();
    GRAPE_DCHECK(catalogue.is_consistent());
    return std::move(out_);
}

}  // namespace

Remains remains_of(const StoredNode& stored) {
    Remains out = {stored.id, stored.catalogue, stored.catalogue.index, 0, {}};
    const ReplicaId metadata =
        replica_on(stored.catalogue.shards.at(kMetadataGroup).hosts, stored.id);
    for (const auto& [id, each] : stored.logs) {
        const raft::Log log = log_of(each);
        const auto applied = stored.applied.find(id);
        ReplicaRemains& own =
            out.replicas[id] = {each.header.term,
                                log.term_at(log.last_index()),
                                log.last_index(),
                                log.snapshot().index,
                                applied == stored.applied.end() ? 0 : applied->second,
                                {}};
        for (const raft::Member& member : log.configuration().members) {
            if (member.is_voter) own.voters.push_back(member.id);
        }
        if (id != metadata) continue;
        out.last_term = own.last_term;
        Catalogue& catalogue = out.catalogue;
        while (catalogue.index >= log.snapshot().index && catalogue.index < log.last_index()) {
            const raft::Data& bytes = log.at(++catalogue.index).command;
            const auto command = decode_command(bytes == nullptr ? "" : *bytes);
            if (command.ok()) static_cast<void>(apply(catalogue, *command));
        }
    }
    return out;
}

const Catalogue& newest_catalogue(const std::vector<Remains>& all) {
    const uint64_t committed = std::ranges::max(all, {}, &Remains::committed_index).committed_index;
    const auto rank = [committed](const Remains& each) {
        return std::tuple(each.catalogue.index >= committed, each.last_term, each.catalogue.index);
    };
    return std::ranges::max_element(all, {}, rank)->catalogue;
}

Revival revive(const std::vector<Remains>& all, uint64_t cluster_id) {
    return Reviver(all).run(cluster_id);
}

Batch follow_revival(StoredNode& stored) {
    Batch out;
    std::set<ReplicaId> known;
    for (const auto& [group, shard] : stored.catalogue.shards) {
        const ReplicaId id = replica_on(shard.hosts, stored.id);
        known.insert(id);
        const auto found = stored.logs.find(id);
        if (id != shard.reviver || found == stored.logs.end()) continue;
        auto& [header, entries] = found->second;
        if (header.term >= shard.revived_term) continue;
        const uint64_t first = header.snapshot.index + 1, end = first + entries.size();
        const raft::Configuration alone = {{{id, true}}, shard.epoch};
        raft::LogChange change;
        header.term = shard.revived_term;
        header.voted_for = id;
        if (const uint64_t applied = stored.applied[id]; applied >= end) {
            header.snapshot = {applied, header.term, applied, alone};
            entries.clear();
            change = {.erase_begin = first, .erase_end = end};
        } else {
            entries.push_back(
                {.term = header.term,
                 .configuration = std::make_shared<const raft::Configuration>(alone)});
            change = {.first_index = end, .entries = {entries.back()}};
        }
        change.header = header;
        out.changes.emplace_back(ReplicaKey{group, id}, std::move(change));
    }
    std::erase_if(stored.logs, [&](const auto& each) {
        if (!known.contains(each.first)) out.dropped.push_back(each.first);
        return !known.contains(each.first);
    });
    return out;
}

}  // namespace grape::net::cluster
