#include "net/cluster/witnesses.h"

#include <algorithm>

#include "core/base/check.h"
#include "net/cluster/commands.h"

namespace grape::net::cluster {

namespace {

constexpr uint64_t kRoundMsMax = 300;

}  // namespace

bool Witnesses::takes(const Call& call) const {
    return call.group == kMetadataGroup && call.level == Level::linearizable &&
           call.node == view_.self;
}

void Witnesses::start(Call call) {
    GRAPE_DCHECK(takes(call));
    next_.push_back({std::move(call), view_.now_ms});
    if (round_.calls.empty()) begin_round();
}

void Witnesses::begin_round() {
    GRAPE_DCHECK(round_.calls.empty() && !next_.empty());
    const Shard& plan = view_.catalogue->shards.at(kMetadataGroup);
    round_ = {std::exchange(next_, {}),      view_.catalogue->index, view_.now_ms,
              (plan.settled.size() + 1) / 2, nodes_of(plan.settled), {}};
    if (plan.is_moving) return end_round(false);
    std::ranges::sort(round_.unasked, {}, [this](NodeId node) {
        const auto& sent = out_.messages;
        const bool gets_message = std::ranges::any_of(
            sent.rbegin(), sent.rend(), [node](const auto& each) { return each.first == node; });
        return std::tuple(node == view_.self, view_.is_alive(node), gets_message,
                          std::ranges::count(last_witnesses_, node), node);
    });
    ask(round_.needed);
}

// The best voters are at the end of the list.
void Witnesses::ask(size_t count) {
    for (; count != 0 && !round_.unasked.empty(); --count, round_.unasked.pop_back()) {
        out_.messages.emplace_back(
            round_.unasked.back(),
            Attempt{kMetadataGroup, round_.calls.front().call.id, Level::logged});
    }
}

bool Witnesses::receive(NodeId from, const Answer& answer) {
    if (answer.kind != Answer::Kind::logged) return false;
    if (round_.calls.empty() || answer.call != round_.calls.front().call.id) return true;
    if (answer.index > round_.index) {
        end_round(false);
    } else if (std::ranges::count(round_.witnesses, from) == 0) {
        round_.witnesses.push_back(from);
        if (round_.witnesses.size() == round_.needed) end_round(true);
    }
    return true;
}

void Witnesses::tick() {
    if (round_.calls.empty()) return;
    if (view_.now_ms >= round_.began_ms + kRoundMsMax) return end_round(false);
    if (view_.now_ms >= round_.began_ms + kTickMs / 2) ask(round_.unasked.size());
}

void Witnesses::end_round(bool is_confirmed) {
    if (is_confirmed) last_witnesses_.swap(round_.witnesses);
    for (auto& [call, started_ms] : std::exchange(round_.calls, {})) {
        if (is_confirmed) {
            out_.outcomes.push_back({call.id, {}, view_.catalogue->index});
            continue;
        }
        call.timeout_ms -= std::min(call.timeout_ms, view_.now_ms - started_ms);
        read_(std::move(call));
    }
    if (!next_.empty()) begin_round();
}

}  // namespace grape::net::cluster
