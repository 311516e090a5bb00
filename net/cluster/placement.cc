#include "net/cluster/placement.h"

#include <algorithm>
#include <span>
#include <utility>

namespace grape::net::cluster {

using base::Status;

namespace {

// Whether an entry is from the log of version 0.3 or 0.4. It must have the effect that it had
// there, because other nodes may have applied it before they were upgraded.
bool is_legacy(const Catalogue& catalogue) {
    return catalogue.format < 5;
}

// Orders the nodes by how much a new replica should go there.
struct Preference {
    bool is_avoided = false;
    size_t replicas = 0, leaders = 0;
    NodeId node = 0;

    friend auto operator<=>(const Preference&, const Preference&) = default;
};

std::map<NodeId, Preference> count_replicas(const Catalogue& catalogue) {
    std::map<NodeId, Preference> all;
    for (const auto& [group, shard] : catalogue.shards) {
        if (group == kMetadataGroup || shard.is_retired) continue;
        for (const ReplicaId each : shard.wanted) ++all[node_of(each)].replicas;
        ++all[node_of(shard.wanted.front())].leaders;
    }
    return all;
}

std::vector<Preference> preferences(const Catalogue& catalogue, const std::vector<NodeId>& avoided,
                                    const std::vector<NodeId>& allowed) {
    std::map<NodeId, Preference> all = count_replicas(catalogue);
    std::vector<Preference> out;
    for (const auto& [id, node] : catalogue.nodes) {
        if (node.is_leaving || node.is_gateway) continue;
        if (!allowed.empty() && std::ranges::count(allowed, id) == 0) continue;
        out.push_back(
            {std::ranges::count(avoided, id) != 0, all[id].replicas, all[id].leaders, id});
    }
    return out;
}

// Moves the nodes for one shard to the front.
void choose_nodes(const Catalogue& catalogue, std::vector<Preference>& nodes, size_t count) {
    std::ranges::sort(nodes);
    std::vector<NodeId> chosen;
    for (auto next = nodes.begin(); chosen.size() < count; ++next) {
        auto best = next;
        size_t fewest = SIZE_MAX;
        for (auto each = next;
             each != nodes.end() && each->is_avoided == next->is_avoided && fewest != 0; ++each) {
            const size_t neighbours = count_in_zone(catalogue, each->node, chosen);
            if (neighbours < fewest) best = each;
            fewest = std::min(fewest, neighbours);
        }
        std::rotate(next, best, best + 1);
        chosen.push_back(next->node);
    }
}

Status too_many_replicas(uint64_t node_replicas_max) {
    return Status::make_limit("shard_number: a node would have too many replicas (maximum ",
                              node_replicas_max,
                              "); use fewer shards or collections, or add nodes");
}

uint64_t next_number(Collection& collection) {
    collection.last_number =
        std::max<uint64_t>(collection.last_number + 1, collection.shards.size());
    return collection.last_number;
}

bool has_key(const Catalogue& catalogue, const Collection& collection, const std::string& key) {
    return std::ranges::any_of(collection.shards,
                               [&](GroupId each) { return catalogue.shards.at(each).key == key; });
}

// Plans a shard on the nodes of its parent. `turn` is the position of the preferred first leader
// among the replicas of the parent.
GroupId add_child(Catalogue& catalogue, GroupId group, uint32_t first_slot, uint64_t number,
                  ptrdiff_t turn) {
    const Shard& parent = catalogue.shards.at(group);
    Shard child;
    child.collection = parent.collection;
    child.first_slot = first_slot;
    child.number = number;
    child.key = parent.key;
    child.replicas = parent.replicas;
    child.parent = group;
    const GroupId id = ++catalogue.last_serial;
    for (const NodeId node : nodes_of(parent.wanted))
        child.wanted.push_back(catalogue.new_replica(node));
    std::rotate(child.wanted.begin(), child.wanted.begin() + turn, child.wanted.end());
    if (parent.arbiter != 0) child.arbiter = catalogue.new_replica(node_of(parent.arbiter));
    child.settled = child.wanted;
    child.hosts = child.founders = child.with_arbiter(child.wanted);
    catalogue.shards[id] = std::move(child);
    return id;
}

Status replace_by_halves(Catalogue& catalogue, GroupId group) {
    Shard& parent = catalogue.shards.at(group);
    const Shard& child = catalogue.shards.at(parent.child);
    if (child.is_unwanted || !child.has_begun())
        return Status::make_conflict("the split is being taken back");
    if (parent.root_end_slot == 0) {
        parent.root_first_slot = parent.first_slot;
        parent.root_end_slot = catalogue.end_slot(parent);
    }
    for (const GroupId each : {parent.child, parent.heir}) {
        Shard& half = catalogue.shards.at(each);
        half.parent = 0;
        half.splits = parent.splits;
        half.root_first_slot = parent.root_first_slot;
        half.root_end_slot = parent.root_end_slot;
    }
    catalogue.shards.at(parent.heir).predecessors = parent.predecessors;
    catalogue.shards.at(parent.heir).predecessors.push_back(group);
    std::vector<GroupId>& listed = catalogue.collections.at(parent.collection).shards;
    std::ranges::replace(listed, group, std::exchange(parent.heir, 0));
    listed.push_back(std::exchange(parent.child, 0));
    parent.is_retired = true;
    return {};
}

}  // namespace

size_t count_in_zone(const Catalogue& catalogue, NodeId node, const std::vector<NodeId>& nodes) {
    const std::string& zone = catalogue.nodes.at(node).zone;
    return static_cast<size_t>(std::ranges::count_if(nodes, [&](NodeId each) {
        return !zone.empty() && each != node && catalogue.nodes.at(each).zone == zone;
    }));
}

Status add_shards(Catalogue& catalogue, const AddCollection& command, const Shard& pattern,
                  const std::vector<NodeId>& allowed) {
    if (command.shards == 0 || command.shards > kShardsMax) {
        return Status::make_limit("shard_number: ", command.shards, " is not between 1 and ",
                                  kShardsMax);
    }
    if (command.replicas == 0)
        return Status::make_invalid("replication_factor: must be at least 1");
    std::vector<Preference> nodes = preferences(catalogue, command.avoided, allowed);
    const size_t count = std::min<size_t>(command.replicas, nodes.size());
    if (count == 0) return Status::make_invalid("placement: each node is a gateway or is leaving");
    Collection& collection = catalogue.collections[pattern.collection];
    for (uint32_t number = 0; number < command.shards; ++number) {
        Shard& shard = catalogue.shards[++catalogue.last_serial] = pattern;
        if (collection.has_keys && !pattern.key.empty()) shard.number = next_number(collection);
        collection.shards.push_back(catalogue.last_serial);
        if (count < command.replicas && allowed.empty() && !is_legacy(catalogue))
            shard.replicas = command.replicas;
        shard.first_slot = number * kSlots / command.shards;
        const bool has_arbiter = count == 2 && nodes.size() > 2 && !is_legacy(catalogue);
        choose_nodes(catalogue, nodes, has_arbiter ? 3 : count);
        const std::span chosen(nodes.data(), count);
        // The first founder starts the first election.
        std::ranges::stable_sort(chosen, {}, [](const Preference& each) {
            return std::pair(each.is_avoided, each.leaders);
        });
        ++chosen.front().leaders;
        for (Preference& each : chosen) {
            if (++each.replicas > command.node_replicas_max)
                return too_many_replicas(command.node_replicas_max);
            shard.founders.push_back(catalogue.new_replica(each.node));
        }
        shard.wanted = shard.settled = shard.founders;
        if (has_arbiter) shard.arbiter = catalogue.new_replica(nodes[2].node);
        shard.hosts = shard.founders = shard.with_arbiter(shard.wanted);
    }
    return {};
}

Status run(Catalogue& catalogue, const AddShardKey& command) {
    Shard pattern;
    GRAPE_ASSIGN(pattern.collection, catalogue.resolve(command.placement.name));
    GRAPE_TRY(check_identity(catalogue, pattern.collection, command.first_shard));
    Collection& collection = catalogue.collections[pattern.collection];
    if (!collection.has_keys || command.key.empty() || command.seeds.empty())
        return Status::make_invalid("shard_key: the collection has no shard keys");
    if (has_key(catalogue, collection, command.key))
        return Status::make_invalid("shard_key: exists already");
    for (const NodeId node : command.nodes) {
        if (!catalogue.nodes.contains(node))
            return Status::make_invalid("placement: there is no node ", node);
    }
    if (command.is_partial) collection.inactive_keys[command.key] = KeyPhase::partial;
    pattern.key = command.key;
    pattern.seeds = command.seeds;
    return add_shards(catalogue, command.placement, pattern, command.nodes);
}

Status run(Catalogue& catalogue, const RemoveShardKey& command) {
    GRAPE_ASSIGN(const std::string name, catalogue.resolve(command.name));
    Collection& collection = catalogue.collections[name];
    if (command.key.empty() || !has_key(catalogue, collection, command.key))
        return Status::make_invalid("shard_key: does not exist");
    std::erase_if(catalogue.shards, [&](const auto& each) {
        return each.second.collection == name && each.second.key == command.key;
    });
    std::erase_if(collection.shards,
                  [&](GroupId each) { return !catalogue.shards.contains(each); });
    collection.inactive_keys.erase(command.key);
    return {};
}

Status run(Catalogue& catalogue, const AdvanceKey& command) {
    GRAPE_ASSIGN(const std::string name, catalogue.resolve(command.name));
    std::map<std::string, KeyPhase>& keys = catalogue.collections[name].inactive_keys;
    const auto found = keys.find(command.key);
    if (found == keys.end() || found->second != command.from)
        return Status::make_conflict("to_shard_key: was changed meanwhile");
    found->second = command.to;
    if (command.to == KeyPhase::active) keys.erase(found);
    return {};
}

Status run(Catalogue& catalogue, const SplitShard& command) {
    if (command.group == kMetadataGroup || catalogue.find_shard(command.group) == nullptr)
        return Status::make_not_found("shard_id: there is no such shard");
    Shard& parent = catalogue.shards[command.group];
    if (parent.is_moving || parent.is_splitting() || is_staged(parent.collection))
        return Status::make_conflict(
            "shard_id: the shard is moving or splitting; wait or abort that");
    const uint32_t slots = catalogue.end_slot(parent) - parent.first_slot;
    if (slots < 2) return Status::make_limit("shard_id: the shard cannot be split any further");
    const bool has_heir = !is_legacy(catalogue);
    std::map<NodeId, Preference> loads = count_replicas(catalogue);
    for (const NodeId node : nodes_of(parent.wanted)) {
        if (loads[node].replicas >= command.node_replicas_max)
            return too_many_replicas(command.node_replicas_max);
    }
    parent.child = add_child(catalogue, command.group, parent.first_slot + slots / 2,
                             next_number(catalogue.collections[parent.collection]), has_heir);
    if (has_heir)
        parent.heir = add_child(catalogue, command.group, parent.first_slot, parent.number, 0);
    return {};
}

Status run(Catalogue& catalogue, const AdvanceSplit& command) {
    using Step = AdvanceSplit::Step;
    const Shard* found = catalogue.find_shard(command.child);
    if (found != nullptr && found->is_retired && command.step == Step::forgotten) {
        catalogue.shards.erase(command.child);
        return {};
    }
    if (found == nullptr || found->parent == 0 ||
        catalogue.shards.at(found->parent).child != command.child)
        return Status::make_not_found("the split has ended");
    Shard& child = catalogue.shards[command.child];
    Shard& parent = catalogue.shards[child.parent];
    if (command.step == Step::forked && child.fork_index == 0) {
        child.fork_index = command.fork_index;
        if (parent.heir != 0) catalogue.shards.at(parent.heir).fork_index = command.fork_index;
    }
    if (command.step == Step::unwanted) child.is_unwanted = true;
    if (command.step == Step::taken_back) {
        if (parent.heir != 0) catalogue.shards.erase(parent.heir);
        parent.child = parent.heir = 0;
        catalogue.shards.erase(command.child);
    } else if (command.step == Step::finished) {
        if (parent.heir != 0) return replace_by_halves(catalogue, child.parent);
        child.splits = ++parent.splits;
        child.parent = parent.child = 0;
        child.is_unwanted = false;
        catalogue.collections[child.collection].shards.push_back(command.child);
    }
    return {};
}

}  // namespace grape::net::cluster
