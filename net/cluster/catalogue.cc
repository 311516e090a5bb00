#include "net/cluster/catalogue.h"

#include <algorithm>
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
    return std::ranges::all_of(
        shard.hosts, [&](ReplicaId each) { return catalogue.nodes.contains(node_of(each)); });
}

}  // namespace

ReplicaId replica_on(const Replicas& replicas, NodeId node) {
    const auto found = std::ranges::find(replicas, node, node_of);
    return found == replicas.end() ? 0 : *found;
}

Catalogue Catalogue::found(const std::vector<NodeRecord>& founders) {
    Catalogue out;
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
        }
    }
    const auto is_valid = [this](const auto& each) {
        return has_valid_replicas(*this, each.second);
    };
    const auto has_target = [this](const auto& each) { return collections.contains(each.second); };
    return used.size() == shards.size() && std::ranges::all_of(shards, is_valid) &&
           std::ranges::all_of(aliases, has_target);
}

base::Result<std::string> Catalogue::resolve(const std::string& name) const {
    if (collections.contains(name)) return name;
    if (const auto alias = aliases.find(name); alias != aliases.end()) return alias->second;
    return base::Status::make_not_found("collection_name: there is no collection '", name, "'")
        .because(base::Reason::no_collection, name)
        .with_detail(base::Detail::collection);
}

const Shard* Catalogue::find_shard(GroupId group) const {
    const auto found = shards.find(group);
    return found == shards.end() ? nullptr : &found->second;
}

NodeId Catalogue::node_with_key(uint64_t key) const {
    for (const auto& [id, node] : nodes) {
        if (node.key == key) return id;
    }
    return 0;
}

}  // namespace grape::net::cluster
