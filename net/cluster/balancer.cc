#include "net/cluster/balancer.h"
#include "net/cluster/placement.h"

#include <algorithm>
#include <functional>

namespace grape::net::cluster {

namespace {

constexpr uint64_t kEmptyReplicaBytes = 16u << 20;  // so that small replicas are spread too
constexpr size_t kMovesPerNodeMax = 2;              // to or from it
constexpr size_t kMetadataVotersMin = 3;
// Nodes whose loads differ by less than this part are even.
constexpr uint64_t kToleranceDivisor = 20;
constexpr uint64_t kRestMs = 3'600'000;  // for this long, an overloaded node gets nothing back
constexpr uint64_t kTargetPercentMax = 50;

class Balancer {
  public:
    Balancer(const View& view, const BalanceOptions& options);

    std::optional<Command> take_back() const;
    std::optional<Command> replace() const;
    std::optional<Command> resize_metadata() const;
    std::optional<Command> remove_node() const;
    std::optional<Command> resize() const;
    std::optional<Command> arbitrate() const;
    std::optional<Command> spread() const;
    std::optional<Command> relieve() const;
    std::optional<Command> even_out() const;

  private:
    struct Load {
        uint64_t bytes = 0;  // of the planned replicas
        size_t moves = 0, arbiters = 0;
        bool takes_replicas = false, is_avoided = false;
    };

    uint64_t weight_of(GroupId group) const;
    bool is_dead(NodeId node) const { return view_.silence_ms(node) >= options_.repair_after_ms; }
    bool is_leaving(NodeId node) const { return catalogue_.nodes.at(node).is_leaving; }
    bool can_move(GroupId group, const Shard& shard) const;
    bool can_balance(GroupId group, const Shard& shard) const;
    // Returns 0 if no node can take a replica of the shard now. `from` gives its own up, or is 0.
    NodeId best_target(const Shard& shard, NodeId from,
                       const std::function<bool(NodeId)>& suits = {}) const;
    // Returns with how many of the shard's nodes, except `from`, this one shares its zone.
    size_t crowding(const Shard& shard, NodeId from, NodeId node) const;
    // Returns 0 if no other node can vote for the shard.
    NodeId best_arbiter(const Shard& shard, bool only_gateways) const;
    std::optional<Command> relieve_node(NodeId from) const;
    bool has_rested(NodeId node) const;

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
        // These shards soon take the place of others, so nothing should move for them.
        const bool is_passing = is_staged(shard.collection) || !shard.is_listed();
        const uint64_t weight = is_passing ? 0 : weight_of(group);
        for (const NodeId node : nodes_of(shard.hosts)) {
            if (node == node_of(shard.arbiter)) {
                ++loads_[node].arbiters;
                continue;
            }
            const bool is_wanted = replica_on(shard.wanted, node) != 0;
            if (is_wanted) loads_[node].bytes += weight;
            if (!is_wanted || replica_on(shard.settled, node) == 0) ++loads_[node].moves;
        }
    }
    for (auto& [node, load] : loads_) {
        load.takes_replicas = !is_leaving(node) && !catalogue_.nodes.at(node).is_gateway &&
                              view_.is_alive(node) && load.moves < kMovesPerNodeMax;
        load.is_avoided = view_.report_from(node).is_avoided();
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
    return !shard.is_moving && !shard.is_splitting() && view_.leader_of(group) != nullptr;
}

// An older node may be unable to read the files of a newer one.
bool Balancer::can_balance(GroupId group, const Shard& shard) const {
    return options_.balances && group != kMetadataGroup && catalogue_.format >= kFormat &&
           !is_staged(shard.collection) && can_move(group, shard) &&
           std::ranges::all_of(shard.wanted,
                               [this](ReplicaId each) { return view_.is_alive(node_of(each)); });
}

size_t Balancer::crowding(const Shard& shard, NodeId from, NodeId node) const {
    if (catalogue_.nodes.at(node).zone.empty()) return 0;
    std::vector<NodeId> others = nodes_of(shard.wanted);
    std::erase(others, from);
    return count_in_zone(catalogue_, node, others);
}

NodeId Balancer::best_target(const Shard& shard, NodeId from,
                             const std::function<bool(NodeId)>& suits) const {
    std::tuple<size_t, bool, uint64_t, NodeId> best = {SIZE_MAX, true, 0, 0};
    for (const auto& [node, load] : loads_) {
        if (!load.takes_replicas || replica_on(shard.wanted, node) != 0) continue;
        if (suits && !suits(node)) continue;
        best = std::min(best, {crowding(shard, from, node), load.is_avoided, load.bytes, node});
    }
    return std::get<3>(best);
}

NodeId Balancer::best_arbiter(const Shard& shard, bool only_gateways) const {
    std::tuple<size_t, size_t, NodeId> best = {SIZE_MAX, 0, 0};
    for (const auto& [node, load] : loads_) {
        if (is_leaving(node) || !view_.is_alive(node) || replica_on(shard.wanted, node) != 0 ||
            (only_gateways && !catalogue_.nodes.at(node).is_gateway))
            continue;
        best = std::min(best, {crowding(shard, 0, node), load.arbiters, node});
    }
    return std::get<2>(best);
}

std::optional<Command> Balancer::arbitrate() const {
    for (const auto& [group, shard] : catalogue_.shards) {
        if (group == kMetadataGroup || shard.wanted.size() != 2 || shard.arbiter != 0 ||
            !can_move(group, shard))
            continue;
        if (const NodeId node = best_arbiter(shard, false); node != 0)
            return PlaceArbiter{group, shard.epoch, node};
    }
    return std::nullopt;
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
        if (view_.leader_of(group) == nullptr || shard.is_splitting()) continue;
        const NodeId arbiter = shard.drops_arbiter ? 0 : node_of(shard.arbiter);
        if (arbiter != 0 && (is_dead(arbiter) || (is_leaving(arbiter) && !shard.is_moving)))
            return PlaceArbiter{group, shard.epoch, 0};
        for (const NodeId node : nodes_of(shard.wanted)) {
            const bool must_go = is_leaving(node) || catalogue_.nodes.at(node).is_gateway;
            if (!is_dead(node) && (!must_go || shard.is_moving)) continue;
            if (view_.is_alive(node) && loads_.at(node).moves >= kMovesPerNodeMax) continue;
            if (const NodeId to = best_target(shard, node); to != 0)
                return moved(group, shard, node, to);
        }
    }
    return std::nullopt;
}

// A cluster that was founded by one node gets more voters, the third one also on a gateway. One
// that shrinks loses some.
std::optional<Command> Balancer::resize_metadata() const {
    const Shard& shard = catalogue_.shards.at(kMetadataGroup);
    if (!can_move(kMetadataGroup, shard)) return std::nullopt;
    const auto staying =
        static_cast<size_t>(std::ranges::count_if(catalogue_.nodes, [](const auto& each) {
            return !each.second.is_leaving && !each.second.is_gateway;
        }));
    const NodeId gateway = staying + 1 == kMetadataVotersMin ? best_arbiter(shard, true) : 0;
    if (shard.wanted.size() < kMetadataVotersMin && (staying >= kMetadataVotersMin || gateway)) {
        if (const NodeId to = best_target(shard, 0); to != 0 || shard.wanted.size() == staying)
            return moved(kMetadataGroup, shard, 0, to != 0 ? to : gateway);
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

std::optional<Command> Balancer::resize() const {
    for (const auto& [group, shard] : catalogue_.shards) {
        if (shard.replicas == 0 || !can_move(group, shard)) continue;
        if (shard.replicas > shard.wanted.size()) {
            if (const NodeId to = best_target(shard, 0); to != 0) return moved(group, shard, 0, to);
            continue;
        }
        const auto unfitness = [&, &own = shard](NodeId node) {
            return std::tuple(!view_.is_alive(node), crowding(own, node, node),
                              loads_.at(node).bytes);
        };
        return moved(group, shard, std::ranges::max(nodes_of(shard.wanted), {}, unfitness), 0);
    }
    return std::nullopt;
}

std::optional<Command> Balancer::spread() const {
    for (const auto& [group, shard] : catalogue_.shards) {
        for (const NodeId from : nodes_of(shard.wanted)) {
            const size_t now = crowding(shard, from, from);
            if (now == 0 || !can_balance(group, shard) || loads_.at(from).moves >= kMovesPerNodeMax)
                continue;
            const NodeId to = best_target(shard, from);
            if (to != 0 && crowding(shard, from, to) < now) return moved(group, shard, from, to);
        }
    }
    return std::nullopt;
}

bool Balancer::has_rested(NodeId node) const {
    const uint64_t overloaded_ms = view_.peers.at(node).overloaded_ms;
    return !loads_.at(node).is_avoided && !view_.is_hot(node) &&
           (overloaded_ms == 0 || view_.now_ms >= overloaded_ms + kRestMs);
}

// One move at a time, so that its effect is known before the next.
std::optional<Command> Balancer::relieve() const {
    if (view_.now_ms < view_.last_move_ms + kOverloadMs) return std::nullopt;
    for (const auto& [node, peer] : view_.peers) {
        const bool is_overloaded = view_.is_hot(node) && peer.overloaded_ms == peer.hot_until_ms;
        if (!is_overloaded || loads_.at(node).moves != 0) continue;
        if (std::optional<Command> move = relieve_node(node)) return move;
    }
    return std::nullopt;
}

// A replica that causes most of the load would only make its target hot.
std::optional<Command> Balancer::relieve_node(NodeId from) const {
    const Report& report = view_.report_from(from);
    const bool lacks_cpu = report.usage.cpu_percent > report.usage.memory_percent;
    const auto share_of = [lacks_cpu](const ReplicaReport& each) {
        return lacks_cpu ? each.busy_us : each.measured.bytes;
    };
    uint64_t sum = 0, best_share = 0;
    for (const ReplicaReport& each : report.replicas) sum += share_of(each);
    const auto is_cool = [this](NodeId node) {
        return has_rested(node) && view_.report_from(node).usage.pressure() < kTargetPercentMax;
    };
    std::optional<Command> best;
    for (const ReplicaReport& each : report.replicas) {
        const Shard* shard = catalogue_.find_shard(each.group);
        if (share_of(each) <= best_share || share_of(each) > sum / 2 || shard == nullptr ||
            replica_on(shard->wanted, from) == 0 || !can_balance(each.group, *shard))
            continue;
        const NodeId to = best_target(*shard, from, is_cool);
        if (to == 0 || crowding(*shard, from, to) > crowding(*shard, from, from)) continue;
        best = moved(each.group, *shard, from, to);
        best_share = share_of(each);
    }
    return best;
}

// A move must leave its target clearly less full than its source was. So it is never reversed while
// the sizes stay about the same.
std::optional<Command> Balancer::even_out() const {
    std::optional<Command> best;
    uint64_t best_source_bytes = 0, least_bytes = UINT64_MAX;
    for (const auto& [node, load] : loads_) {
        if (load.takes_replicas) least_bytes = std::min(least_bytes, load.bytes);
    }
    for (const auto& [group, shard] : catalogue_.shards) {
        if (!can_balance(group, shard)) continue;
        const uint64_t weight = weight_of(group);
        for (const NodeId from : nodes_of(shard.wanted)) {
            const Load& source = loads_.at(from);
            const uint64_t gap = std::max(weight + weight / 2, source.bytes / kToleranceDivisor);
            if (source.moves >= kMovesPerNodeMax || source.bytes <= best_source_bytes ||
                source.bytes < gap || least_bytes > source.bytes - gap)
                continue;
            const NodeId to = best_target(shard, from, [&](NodeId node) {
                return loads_.at(node).bytes + gap <= source.bytes && has_rested(node);
            });
            if (to == 0 || crowding(shard, from, to) > crowding(shard, from, from)) continue;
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
                            &Balancer::remove_node, &Balancer::resize, &Balancer::arbitrate,
                            &Balancer::spread, &Balancer::relieve, &Balancer::even_out}) {
        if (std::optional<Command> command = (balancer.*step)()) return command;
    }
    return std::nullopt;
}

}  // namespace grape::net::cluster
