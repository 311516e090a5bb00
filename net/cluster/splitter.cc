#include "net/cluster/splitter.h"

#include <algorithm>

namespace grape::net::cluster {

namespace {

constexpr uint64_t kFrozenMsMax = 30'000;

}  // namespace

void Splitter::tick(bool is_leading) {
    const Catalogue& catalogue = *view_.catalogue;
    if (!is_leading) {
        splits_.clear();
        seen_index_ = 0;
        return;
    }
    if (std::exchange(seen_index_, catalogue.index) != catalogue.index) {
        std::erase_if(splits_, [&catalogue](const auto& each) {
            const Shard* child = catalogue.find_shard(each.first);
            return child == nullptr || child->parent == 0;
        });
        for (const auto& [group, shard] : catalogue.shards) {
            if (shard.parent != 0) splits_.try_emplace(group, std::make_shared<Split>());
        }
    }
    for (const auto& [group, split] : splits_) advance(group, catalogue.shards.at(group), split);
}

void Splitter::advance(GroupId group, const Shard& child, const std::shared_ptr<Split>& split) {
    using Kind = SplitStep::Kind;
    using Step = AdvanceSplit::Step;
    const Shard& parent = view_.catalogue->shards.at(child.parent);
    const auto tell_parent = [&](Kind kind) {
        send({split, &split->parent}, child.parent, group,
             encode_step({kind, group, parent.first_slot, child.first_slot}));
    };
    const auto record = [&](Step step, uint64_t fork_index) {
        const GroupId child_id = group;
        send({split, &split->catalogue}, kMetadataGroup, child_id,
             encode_command(AdvanceSplit{group, step, fork_index}));
    };
    const auto is_open = [](const Side& side) {
        return side.state && side.state->phase == Ownership::Phase::open;
    };
    const std::optional<Ownership>& state = split->parent.state;
    if (state && state->is_taken_back) return record(Step::taken_back, 0);
    if (!child.has_begun()) {
        if (!state) return tell_parent(child.is_unwanted ? Kind::take_back : Kind::fork);
        return record(Step::forked, state->fork_index);
    }
    if (split->begun_ms == 0) split->begun_ms = view_.now_ms;
    if (!state || state->phase == Ownership::Phase::frozen) {
        if (child.is_unwanted || view_.now_ms > split->begun_ms + kFrozenMsMax)
            return tell_parent(Kind::take_back);
        if (has_data(group, child)) tell_parent(Kind::finish);
        return;
    }
    if (!is_open(split->parent)) tell_parent(Kind::finish);
    if (!is_open(split->child)) {
        send(
            {split, &split->child}, group, group,
            encode_step({Kind::finish, group, child.first_slot, view_.catalogue->end_slot(child)}));
    }
    if (is_open(split->parent) && is_open(split->child)) record(Step::finished, 0);
}

// A result about a later split means that this node's catalogue is out of date.
void Splitter::send(const std::shared_ptr<Side>& side, GroupId group, GroupId child,
                    raft::Data command) {
    if (std::exchange(side->is_waiting, true)) return;
    send_(group, std::move(command), [side, group, child](const Outcome& outcome) {
        side->is_waiting = false;
        if (group == kMetadataGroup || outcome.result == nullptr) return;
        const base::Result<Ownership> state = decode_ownership(*outcome.result);
        if (state.ok() && state->child == child) side->state = *state;
    });
}

bool Splitter::has_data(GroupId group, const Shard& child) const {
    const auto count = std::ranges::count_if(child.founders, [&](ReplicaId each) {
        const ReplicaReport* report = view_.report_of(group, each);
        return report != nullptr && report->applied >= child.fork_index;
    });
    return static_cast<size_t>(count) > child.founders.size() / 2;
}

}  // namespace grape::net::cluster
