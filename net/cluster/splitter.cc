#include "net/cluster/splitter.h"

#include <algorithm>

#include "core/base/check.h"

namespace grape::net::cluster {

namespace {

using Kind = SplitStep::Kind;
using Step = AdvanceSplit::Step;

constexpr uint64_t kFrozenMsMax = 10'000, kFrozenInPlaceMsMax = 30'000;
constexpr uint64_t kSlowReplicaMs = 60'000;  // a ready majority waits this long for the others
constexpr uint64_t kHopelessMs = 30'000;

}  // namespace

void Splitter::tick(bool is_leading) {
    const Catalogue& catalogue = *view_.catalogue;
    has_frozen_ = false;
    if (!is_leading) {
        splits_.clear();
        seen_index_ = 0;
        return;
    }
    if (std::exchange(seen_index_, catalogue.index) != catalogue.index) {
        std::map<GroupId, SplitPointer> old = std::exchange(splits_, {});
        for (const auto& [group, shard] : catalogue.shards) {
            const GroupId id = shard.is_retired ? group : shard.child;
            if (id != 0) splits_[id] = old[id] ? old[id] : std::make_shared<Split>(Split{id});
        }
    }
    for (const auto& [group, split] : splits_) {
        const Shard& shard = catalogue.shards.at(group);
        if (shard.is_retired) {
            if (duration_ms(true, split->retired_ms) > kRetiredMs) record(split, Step::forgotten);
        } else if (catalogue.shards.at(shard.parent).heir != 0) {
            advance(shard, split);
        } else {
            advance_in_place(shard, split);
        }
    }
}

uint64_t Splitter::duration_ms(bool holds, uint64_t& since_ms) const {
    if (!holds || since_ms == 0) since_ms = holds ? view_.now_ms : 0;
    return holds ? view_.now_ms - since_ms : 0;
}

bool Splitter::is_ready(const Shard& child, Split& split) const {
    const Replicas& replicas = view_.catalogue->shards.at(child.parent).wanted;
    size_t ready = 0, copying = 0;
    for (const ReplicaId each : replicas) {
        const ReplicaReport* report = view_.report_of(child.parent, each);
        if (report == nullptr || report->cannot_halve || !view_.is_alive(node_of(each))) continue;
        ++(report->halved_for == split.group ? ready : copying);
    }
    duration_ms(ready + copying <= replicas.size() / 2, split.hopeless_ms);
    const bool has_majority = ready > replicas.size() / 2;
    return duration_ms(has_majority, split.ready_ms) > kSlowReplicaMs ||
           (has_majority && copying == 0);
}

void Splitter::advance(const Shard& child, const SplitPointer& split) {
    const std::optional<Ownership>& state = split->parent.state;
    if (child.is_unwanted) {
        return state && state->is_taken_back ? record(split, Step::taken_back)
                                             : tell_parent(split, Kind::take_back);
    }
    if (split->frozen_ms == 0 && !child.has_begun() && !is_ready(child, *split)) {
        if (split->hopeless_ms != 0 && view_.now_ms > split->hopeless_ms + kHopelessMs)
            record(split, Step::unwanted);
        return;
    }
    if (duration_ms(true, split->frozen_ms) > kFrozenMsMax) return record(split, Step::unwanted);
    has_frozen_ = true;
    if (!child.has_begun())
        return state ? record(split, Step::forked, state->fork_index)
                     : tell_parent(split, Kind::freeze);
    if (has_data(split->group) && has_data(view_.catalogue->shards.at(child.parent).heir))
        record(split, Step::finished);
}

void Splitter::advance_in_place(const Shard& child, const SplitPointer& split) {
    const auto is_open = [](const Side& side) {
        return side.state && side.state->phase == Ownership::Phase::open;
    };
    const std::optional<Ownership>& state = split->parent.state;
    if (state && state->is_taken_back) return record(split, Step::taken_back);
    if (!child.has_begun()) {
        if (!state) return tell_parent(split, child.is_unwanted ? Kind::take_back : Kind::fork);
        return record(split, Step::forked, state->fork_index);
    }
    if (!state || state->phase == Ownership::Phase::frozen) {
        if (duration_ms(true, split->frozen_ms) > kFrozenInPlaceMsMax || child.is_unwanted)
            return tell_parent(split, Kind::take_back);
        if (has_data(split->group)) tell_parent(split, Kind::finish);
        return;
    }
    if (!is_open(split->parent)) tell_parent(split, Kind::finish);
    if (!is_open(split->child)) {
        send({split, &split->child}, split->group, split->group,
             encode_step(
                 {Kind::finish, split->group, child.first_slot, view_.catalogue->end_slot(child)}));
    }
    if (is_open(split->parent) && is_open(split->child)) record(split, Step::finished);
}

void Splitter::tell_parent(const SplitPointer& split, Kind kind) {
    const Shard& child = view_.catalogue->shards.at(split->group);
    const Shard& parent = view_.catalogue->shards.at(child.parent);
    GRAPE_DCHECK(parent.heir == 0 ? kind != Kind::freeze
                                  : kind == Kind::freeze || child.is_unwanted);
    send({split, &split->parent}, child.parent, split->group,
         encode_step({kind, split->group, parent.first_slot, child.first_slot}));
}

void Splitter::record(const SplitPointer& split, Step step, uint64_t fork_index) {
    send({split, &split->catalogue}, kMetadataGroup, split->group,
         encode_command(AdvanceSplit{split->group, step, fork_index}));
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

bool Splitter::has_data(GroupId group) const {
    return view_.with_first_data(group).size() >
           view_.catalogue->shards.at(group).wanted.size() / 2;
}

}  // namespace grape::net::cluster
