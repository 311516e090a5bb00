// Copies several shards as of one moment.
//
//  1. All nodes that answer pause new writes, and finish the running ones.
//  2. One replica of each shard catches up, and keeps its state.
//  3. A linearizable read of each shard finds no later entry. So all shards were in the kept states
//     when the last one was kept. If one has changed, for example through a node that has not
//     answered, steps 2 and 3 are repeated.
//  4. The writes continue, and the kept states are fetched.
//
// Step 3 alone proves the moment. Step 1 makes it succeed, and keeps writes to several shards
// whole.
#include <algorithm>

#include "net/cluster/commands.h"
#include "net/cluster/host/host.h"

namespace grape::net::cluster::host {

using base::Result;
using base::Status;

class Host::Moment {
  public:
    Moment(Host& host, std::string collection, const std::map<GroupId, base::Path>& directories)
        : host_(host), collection_(std::move(collection)), directories_(directories) {}

    Status copy();

  private:
    using Indexes = std::map<GroupId, uint64_t>;
    static constexpr uint64_t kHoldMs = 12'000, kDrainMs = 8000, kAnswerMs = 2000,
                              kCatchUpMs = 10'000, kAttemptsMax = 5;

    Result<link::Conversation*> conversation_with(NodeId node);
    Status hold_writes(uint64_t hold_ms, uint64_t wait_ms);
    Status choose_sources();
    Result<bool> keep_states();
    Status keep_one_moment();

    Host& host_;
    const std::string collection_;
    const std::map<GroupId, base::Path>& directories_;
    const std::shared_ptr<const View> view_ = host_.view();
    const Catalogue& catalogue_ = *view_->catalogue;
    std::map<NodeId, std::unique_ptr<link::Conversation>> conversations_;
    std::set<NodeId> silent_;
    std::map<GroupId, NodeId> sources_;
};

Result<link::Conversation*> Host::Moment::conversation_with(NodeId node) {
    std::unique_ptr<link::Conversation>& own = conversations_[node];
    if (own == nullptr) {
        GRAPE_ASSIGN(own, host_.network_.converse(catalogue_.nodes.at(node).address));
    }
    return own.get();
}

Status Host::Moment::hold_writes(uint64_t hold_ms, uint64_t wait_ms) {
    const uint64_t end_ms = link::monotonic_ms() + wait_ms;
    for (const auto& [id, node] : catalogue_.nodes) {
        if (!view_->is_alive(id) || silent_.contains(id)) continue;
        const uint64_t left_ms = end_ms - std::min(end_ms, link::monotonic_ms());
        const AskToHold hold = {catalogue_.cluster_id, collection_, hold_ms, left_ms};
        const Result<link::Conversation*> other = conversation_with(id);
        const Result<uint64_t> running =
            other.ok() ? ask<uint64_t>(**other, hold, left_ms + kAnswerMs) : other.status();
        if (!running.ok()) {
            silent_.insert(id);
            conversations_.erase(id);
        } else if (wait_ms != 0 && *running != 0) {
            return Status::make_busy("node ", id, " cannot finish its writes; try again");
        }
    }
    return {};
}

// Prefers this node. The read makes a replica wait until it has applied all acknowledged writes.
Status Host::Moment::choose_sources() {
    std::map<GroupId, std::vector<NodeId>> untried;
    for (const auto& [group, directory] : directories_) {
        const Shard* shard = catalogue_.find_shard(group);
        if (shard == nullptr) return Status::make_not_found("the collection was deleted");
        std::vector<NodeId>& nodes = untried[group] = nodes_of(shard->settled);
        std::erase_if(
            nodes, [&](NodeId each) { return !view_->is_alive(each) || silent_.contains(each); });
        std::partition(nodes.begin(), nodes.end(),
                       [this](NodeId each) { return each != view_->self; });
    }
    while (!untried.empty()) {
        std::vector<Call> reads;
        for (auto& [group, nodes] : untried) {
            if (nodes.empty()) {
                return Status::make_busy("a shard of '", catalogue_.shards.at(group).collection,
                                         "' has too few reachable replicas");
            }
            sources_[group] = nodes.back();
            reads.push_back({0, group, Level::linearizable, nullptr, kCatchUpMs, 0, nodes.back()});
            nodes.pop_back();
        }
        const std::vector<Outcome> outcomes = host_.run(reads);
        for (size_t i = 0; i < reads.size(); ++i) {
            if (outcomes[i].status.ok()) untried.erase(reads[i].group);
            if (outcomes[i].status.code() != base::Code::busy) GRAPE_TRY(outcomes[i].status);
        }
    }
    return {};
}

// Returns false if a shard has changed meanwhile.
Result<bool> Host::Moment::keep_states() {
    std::map<NodeId, std::vector<GroupId>> by_node;
    std::vector<Call> reads;
    for (const auto& [group, node] : sources_) {
        by_node[node].push_back(group);
        reads.push_back({0, group, Level::linearizable, nullptr, kCatchUpMs, 0, node});
    }
    Indexes kept;
    for (const auto& [node, groups] : by_node) {
        GRAPE_ASSIGN(link::Conversation* const source, conversation_with(node));
        Result<Indexes> own =
            ask<Indexes>(*source, AskToKeep{catalogue_.cluster_id, groups}, kCatchUpMs);
        if (!own.ok()) {
            conversations_.erase(node);  // its reply may still come
            return false;
        }
        kept.merge(*own);
    }
    const std::vector<Outcome> outcomes = host_.run(reads);
    for (size_t i = 0; i < reads.size(); ++i) {
        if (!outcomes[i].status.ok() || outcomes[i].index > kept[reads[i].group]) return false;
    }
    return true;
}

// The first round does not wait, so that all nodes finish their writes at the same time.
Status Host::Moment::keep_one_moment() {
    for (uint64_t attempt = 0; attempt < kAttemptsMax; ++attempt) {
        GRAPE_TRY(hold_writes(kHoldMs, 0));
        const uint64_t held_until_ms = link::monotonic_ms() + kHoldMs;
        GRAPE_TRY(hold_writes(kHoldMs, kDrainMs));
        GRAPE_TRY(choose_sources());
        GRAPE_ASSIGN(const bool is_kept, keep_states());
        // Later, a write could have begun on some of its shards.
        if (is_kept && link::monotonic_ms() < held_until_ms) return hold_writes(0, 0);
    }
    return Status::make_busy("the shards have changed while their writes were paused; try again");
}

// Replicas catch up first, which keeps the pause short.
Status Host::Moment::copy() {
    GRAPE_TRY(choose_sources());
    if (directories_.size() > 1) {
        GRAPE_TRY(keep_one_moment());
        // A frozen shard stays the same while its halves get writes.
        GRAPE_ASSIGN(const auto latest, host_.latest_catalogue(kCatchUpMs));
        for (const auto& [group, directory] : directories_) {
            const Shard* shard = latest->find_shard(group);
            if (shard != nullptr && shard->is_retired)
                return Status::make_busy("a shard was split meanwhile; try again");
        }
    }
    for (const auto& [group, directory] : directories_) {
        const NodeId node = sources_.at(group);
        if (silent_.contains(node))  // its kept states have ended with its connection
            return Status::make_busy("node ", node, " does not answer; try again");
        GRAPE_ASSIGN(link::Conversation* const source, conversation_with(node));
        GRAPE_TRY(
            host_.shards_.download(*source, {catalogue_.cluster_id, group}, directory).status());
    }
    return {};
}

Status Host::copy_shards(const std::string& collection,
                         const std::map<GroupId, base::Path>& directories) {
    return Moment(*this, collection, directories).copy();
}

}  // namespace grape::net::cluster::host
