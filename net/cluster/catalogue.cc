#include "net/cluster/catalogue.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "core/base/checksum.h"

namespace grape::net::cluster {

namespace {

constexpr uint64_t kSerialEnd = uint64_t{1} << 43;  // ids of replicas never overflow

bool is_on_distinct_nodes(const Replicas& replicas) {
    std::set<NodeId> nodes = {0};
    return std::ranges::all_of(replicas,
                               [&](ReplicaId each) { return nodes.insert(node_of(each)).second; });
}

bool has_valid_replicas(const Catalogue& catalogue, const Shard& shard) {
    for (const Replicas* list : {&shard.wanted, &shard.hosts, &shard.settled, &shard.founders}) {
        if (list->empty() || !is_on_distinct_nodes(*list)) return false;
    }
    for (const Replicas* list : {&shard.wanted, &shard.standbys, &shard.settled}) {
        for (const ReplicaId each : *list) {
            if (each == 0 || replica_on(shard.hosts, node_of(each)) != each) return false;
        }
    }
    if (shard.arbiter != 0 && (std::ranges::count(shard.hosts, shard.arbiter) == 0 ||
                               std::ranges::count(shard.wanted, shard.arbiter) != 0))
        return false;
    return std::ranges::all_of(
        shard.hosts, [&](ReplicaId each) { return catalogue.nodes.contains(node_of(each)); });
}

// Each slot of each key belongs to exactly one shard.
bool has_all_slots(const Catalogue& catalogue, const Collection& collection) {
    std::set<std::pair<std::string_view, uint32_t>> starts;
    for (const GroupId each : collection.shards) {
        const Shard& shard = catalogue.shards.at(each);
        if (shard.first_slot >= kSlots || !starts.emplace(shard.key, shard.first_slot).second)
            return false;
    }
    return std::ranges::all_of(starts, [&](const auto& each) {
        return starts.contains({each.first, 0});
    });
}

}  // namespace

ReplicaId replica_on(const Replicas& replicas, NodeId node) {
    const auto found = std::ranges::find(replicas, node, node_of);
    return found == replicas.end() ? 0 : *found;
}

std::string key_of_region(uint32_t region) {
    return base::cat(10'000 + region).substr(1);
}

uint32_t region_of(const Shard& shard) {
    uint32_t region = 0;
    std::from_chars(shard.key.data(), shard.key.data() + shard.key.size(), region);
    return region;
}

std::string staged_name(const std::string& name, uint64_t task) {
    return base::cat('/', task, '/', name);
}

std::vector<std::string> Catalogue::names() const {
    std::vector<std::string> out;
    for (const auto& [name, collection] : collections) {
        if (!is_staged(name)) out.push_back(name);
    }
    return out;
}

Catalogue Catalogue::found(const std::vector<NodeRecord>& founders, uint64_t format) {
    Catalogue out;
    out.format = format;
    Shard& metadata = out.shards[kMetadataGroup];
    for (const NodeRecord& each : founders) {
        out.cluster_id = base::checksum(base::cat(each.key), out.cluster_id);
        out.nodes[++out.last_node] = each;
        metadata.founders.push_back(out.new_replica(out.last_node));
    }
    metadata.wanted = metadata.hosts = metadata.settled = metadata.founders;
    return out;
}

bool Catalogue::is_consistent() const {
    const Shard* metadata = find_shard(kMetadataGroup);
    if (metadata == nullptr || !metadata->collection.empty() || nodes.empty()) return false;
    if (nodes.contains(0) || nodes.rbegin()->first > last_node || last_node >= kNodeIdEnd)
        return false;
    if (shards.rbegin()->first > last_serial || last_serial >= kSerialEnd) return false;
    std::set<GroupId> used = {kMetadataGroup};
    for (const auto& [name, collection] : collections) {
        if (collection.shards.empty()) return false;
        for (const GroupId each : collection.shards) {
            const Shard* shard = find_shard(each);
            if (shard == nullptr || shard->collection != name || !used.insert(each).second)
                return false;
            if (!shard->is_listed() || (shard->heir != 0 && shard->child == 0)) return false;
            for (const GroupId group : {shard->child, shard->heir}) {
                if (group == 0) continue;
                const Shard* child = find_shard(group);
                if (child == nullptr || child->parent != each || child->collection != name ||
                    !used.insert(group).second)
                    return false;
            }
        }
        if (!has_all_slots(*this, collection)) return false;
    }
    for (const auto& [group, shard] : shards) {
        if (shard.is_retired && collections.contains(shard.collection)) used.insert(group);
    }
    const auto is_valid = [this](const auto& each) {
        return has_valid_replicas(*this, each.second);
    };
    const auto has_target = [this](const auto& each) { return collections.contains(each.second); };
    const auto has_collection = [this](const auto& each) {
        return is_staged(each.second.collection) || collections.contains(each.second.collection);
    };
    return used.size() == shards.size() && std::ranges::all_of(tasks, has_collection) &&
           std::ranges::all_of(shards, is_valid) && std::ranges::all_of(aliases, has_target);
}

base::Result<std::string> Catalogue::resolve(const std::string& name) const {
    if (collections.contains(name)) return name;
    if (const auto alias = aliases.find(name); alias != aliases.end()) return alias->second;
    return base::Status::make_not_found("collection_name: there is no collection '", name, "'")
        .because(base::Reason::no_collection, name)
        .with_detail(base::Detail::collection);
}

const Collection* Catalogue::find_collection(const std::string& name) const {
    const auto alias = aliases.find(name);
    const auto found = collections.find(alias == aliases.end() ? name : alias->second);
    return found == collections.end() ? nullptr : &found->second;
}

base::Result<std::map<uint64_t, GroupId>> Catalogue::numbered_shards(
    const std::string& name) const {
    GRAPE_ASSIGN(const std::string resolved, resolve(name));
    const Collection& collection = collections.at(resolved);
    std::map<uint64_t, GroupId> out;
    for (size_t position = collection.has_keys ? 1 : 0; position < collection.shards.size();
         ++position) {
        const uint64_t id = shards.at(collection.shards[position]).number;
        out[id != 0 ? id : position] = collection.shards[position];
    }
    return out;
}

base::Result<GroupId> Catalogue::group_of(const std::string& name, uint64_t shard_id) const {
    GRAPE_ASSIGN(const auto numbered, numbered_shards(name));
    if (const auto found = numbered.find(shard_id); found != numbered.end()) return found->second;
    return base::Status::make_not_found("shard_id: there is no shard ", shard_id);
}

std::string Catalogue::name_of(GroupId group) const {
    const Shard* shard = find_shard(group);
    if (shard == nullptr || group == kMetadataGroup) return "the catalogue";
    const auto numbered = numbered_shards(shard->collection);
    for (const auto& [id, each] : numbered.ok() ? *numbered : std::map<uint64_t, GroupId>()) {
        if (each == group) return base::cat("shard ", id, " of '", shard->collection, "'");
    }
    return base::cat("a shard of '", shard->collection, "'");
}

const Shard* Catalogue::find_shard(GroupId group) const {
    const auto found = shards.find(group);
    return found == shards.end() ? nullptr : &found->second;
}

uint32_t Catalogue::end_slot(const Shard& shard) const {
    if (shard.parent != 0 && shards.at(shard.parent).first_slot == shard.first_slot)
        return shards.at(shards.at(shard.parent).child).first_slot;
    uint32_t end = kSlots;
    for (const GroupId each : collections.at(shard.collection).shards) {
        const Shard& other = shards.at(each);
        if (other.key == shard.key && other.first_slot > shard.first_slot)
            end = std::min(end, other.first_slot);
    }
    return end;
}

NodeId Catalogue::node_with_key(uint64_t key) const {
    for (const auto& [id, node] : nodes) {
        if (node.key == key) return id;
    }
    return 0;
}

}  // namespace grape::net::cluster
