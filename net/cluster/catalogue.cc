#include "net/cluster/catalogue.h"

#include <algorithm>

#include "core/base/checksum.h"

namespace grape::net::cluster {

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

base::Result<std::string> Catalogue::resolve(const std::string& name) const {
    if (collections.contains(name)) return name;
    if (const auto alias = aliases.find(name); alias != aliases.end()) return alias->second;
    return base::Status::make_not_found("collection_name: there is no collection '", name, "'")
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
