#include "net/cluster/balancer.h"

#include <algorithm>

namespace grape::net::cluster {

namespace {

constexpr uint64_t kEmptyReplicaBytes = 16u << 20;  // so that small replicas are spread too
constexpr size_t kMovesPerNodeMax = 2;              // to or from it
constexpr size_t kMetadataVotersMin = 3;
// Nodes whose loads differ by less than this part are even.
constexpr uint64_t kToleranceDivisor = 20;

class Balancer {
  public:
    Balancer(const View& view, const BalanceOptions& options);

    std::optional<Command> take_back() const;
    std::optional<Command> replace() const;
    std::optional<Command> resize_metadata() const;
    std::optional<Command> remove_node() const;
    std::optional<Command> even_out() const;

  private:
    struct Load {
        uint64_t bytes = 0;  // of the planned replicas
        size_t moves = 0;
    };

    uint64_t weight_of(GroupId group) const;
    bool is_dead(NodeId node) const { return view_.silence_ms(node) >= options_.repair_after_ms; }
    bool is_leaving(NodeId node) const { return catalogue_.nodes.at(node).is_leaving; }
    bool can_move(GroupId group, const Shard& shard) const;
    NodeId best_target(const Shard& shard) const;

    const View& view_;
    const Catalogue& catalogue_;
    const BalanceOptions& options_;
    std::map<NodeId, Load> loads_;
};

PlaceShard moved(GroupId group, const Shard& shard, NodeId from, NodeId to) {
    PlaceShard out = {group, shard.epoch, nodes_of(shard.wanted)};
    std::erase(out.nodes, from);
    if (to != 0) out.nodes.push_back(to);
    return out;
}

Balancer::Balancer(const View& view, const BalanceOptions& options)
    : view_(view), catalogue_(*view.catalogue), options_(options) {
    for (const auto& [id, node] : catalogue_.nodes) loads_[id];
    for (const auto& [group, shard] : catalogue_.shards) {
        if (group == kMetadataGroup) continue;
        const uint64_t weight = weight_of(group);
        for (const NodeId node : nodes_of(shard.hosts)) {
            const bool is_wanted = replica_on(shard.wanted, node) != 0;
            if (is_wanted) loads_[node].bytes += weight;
            if (!is_wanted || replica_on(shard.settled, node) == 0) ++loads_[node].moves;
        }
    }
}

uint64_t Balancer::weight_of(GroupId group) const {
    uint64_t bytes = 0;
    for (const ReplicaId each : catalogue_.shards.at(group).hosts) {
        const ReplicaReport* report = view_.report_of(group, each);
        if (report != nullptr) bytes = std::max(bytes, report->measured.bytes);
    }
    return kEmptyReplicaBytes + bytes;
}

bool Balancer::can_move(GroupId group, const Shard& shard) const {
    return !shard.is_moving && view_.leader_of(group) != nullptr;
}

// Returns 0 if no node can take a replica of the shard now.
NodeId Balancer::best_target(const Shard& shard) const {
    NodeId best = 0;
    for (const auto& [node, load] : loads_) {
        if (is_leaving(node) || !view_.is_alive(node) || load.moves >= kMovesPerNodeMax) continue;
        if (replica_on(shard.wanted, node) != 0) continue;
        if (best == 0 || load.bytes < loads_.at(best).bytes) best = node;
    }
    return best;
}

std::optional<Command> Balancer::take_back() const {
    for (const auto& [group, shard] : catalogue_.shards) {
        for (const NodeId node : nodes_of(shard.wanted)) {
            if (replica_on(shard.settled, node) != 0 || !is_dead(node)) continue;
            return PlaceShard{group, shard.epoch, nodes_of(shard.settled)};
        }
    }
    return std::nullopt;
}

std::optional<Command> Balancer::replace() const {
    for (const auto& [group, shard] : catalogue_.shards) {
        // A plan with a dead voter may never settle, so it is changed too.
        if (view_.leader_of(group) == nullptr) continue;
        for (const NodeId node : nodes_of(shard.wanted)) {
            if (!is_dead(node) && (!is_leaving(node) || shard.is_moving)) continue;
            if (view_.is_alive(node) && loads_.at(node).moves >= kMovesPerNodeMax) continue;
            if (const NodeId to = best_target(shard); to != 0) return moved(group, shard, node, to);
        }
    }
    return std::nullopt;
}

// A cluster that was founded by one node gets more voters. One that shrinks loses some.
std::optional<Command> Balancer::resize_metadata() const {
    const Shard& shard = catalogue_.shards.at(kMetadataGroup);
    if (!can_move(kMetadataGroup, shard)) return std::nullopt;
    const auto staying = static_cast<size_t>(std::ranges::count_if(
        catalogue_.nodes, [](const auto& each) { return !each.second.is_leaving; }));
    if (shard.wanted.size() < kMetadataVotersMin && staying >= kMetadataVotersMin) {
        if (const NodeId to = best_target(shard); to != 0)
            return moved(kMetadataGroup, shard, 0, to);
    }
    for (const NodeId node : nodes_of(shard.wanted)) {
        if (is_leaving(node) && staying < shard.wanted.size())
            return moved(kMetadataGroup, shard, node, 0);
    }
    return std::nullopt;
}

std::optional<Command> Balancer::remove_node() const {
    for (const auto& [id, node] : catalogue_.nodes) {
        if (node.is_leaving && is_empty_node(catalogue_, id)) return RemoveNode{id};
    }
    return std::nullopt;
}

// A move must leave its target clearly less full than its source was. So it is never reversed while
// the sizes stay about the same.
std::optional<Command> Balancer::even_out() const {
    if (!options_.balances) return std::nullopt;
    std::optional<Command> best;
    uint64_t best_source_bytes = 0;
    for (const auto& [group, shard] : catalogue_.shards) {
        if (group == kMetadataGroup || !can_move(group, shard)) continue;
        const NodeId to = best_target(shard);
        const std::vector<NodeId> nodes = nodes_of(shard.wanted);
        const auto is_alive = [this](NodeId node) { return view_.is_alive(node); };
        if (to == 0 || !std::ranges::all_of(nodes, is_alive)) continue;
        const uint64_t weight = weight_of(group);
        for (const NodeId from : nodes) {
            const Load& source = loads_.at(from);
            const uint64_t gap = std::max(weight + weight / 2, source.bytes / kToleranceDivisor);
            if (source.moves >= kMovesPerNodeMax || source.bytes <= best_source_bytes ||
                loads_.at(to).bytes + gap > source.bytes) {
                continue;
            }
            best = moved(group, shard, from, to);
            best_source_bytes = source.bytes;
        }
    }
    return best;
}

}  // namespace

std::optional<Command> next_move(const View& view, const BalanceOptions& options) {
    const Balancer balancer(view, options);
    for (const auto step : {&Balancer::take_back, &Balancer::replace, &Balancer::resize_metadata,
                            &Balancer::remove_node, &Balancer::even_out}) {
        if (std::optional<Command> command = (balancer.*step)()) return command;
    }
    return std::nullopt;
}

}  // namespace grape::net::cluster
