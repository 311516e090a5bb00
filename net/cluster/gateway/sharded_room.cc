// Chooses how much memory and disk space a write may use on each shard (docs/cluster.md).
#include <algorithm>
#include <thread>

#include "net/cluster/gateway/sharded.h"

namespace grape::net::cluster::gateway {

namespace {

constexpr uint64_t kRoomBytesMin = 16u << 20, kSmallDivisor = 64;
constexpr std::chrono::milliseconds kPause{20};

uint64_t now_ms() {
    return base::Clock::system().monotonic_us() / 1000;
}

// The size of the others is limited by that of the request.
bool can_be_large(const request::RequestBody& body) {
    const auto selects = [](const auto& each) {
        return requires {
            each.selection;
        }
        || requires {
            each.operations;
        };
    };
    return std::visit(selects, body) || std::holds_alternative<request::CreateFieldIndex>(body);
}

}  // namespace

// Shards on the same node share its room.
void Sharded::give_room(std::vector<Errand>& errands, uint64_t divisor) const {
    const std::shared_ptr<const View> view = context_.host.view();
    std::map<NodeId, uint64_t> shards_on;
    for (const Errand& each : errands) {
        for (const ReplicaId replica : catalogue_->shards.at(each.group).settled)
            ++shards_on[node_of(replica)];
    }
    for (Errand& each : errands) {
        uint64_t shards = 1;
        for (const ReplicaId replica : catalogue_->shards.at(each.group).settled)
            shards = std::max(shards, shards_on[node_of(replica)]);
        const uint64_t room = view->room_bytes(each.group);
        const uint64_t share = std::max(kRoomBytesMin, room / divisor) / shards;
        each.request.counts_indexes = true;
        each.request.room_bytes = room == 0 ? 0 : std::max<uint64_t>(1, share);
    }
}

// A write first gets a small room. The shards that refuse it have changed nothing, and get it again
// with more room when it is its turn.
void Sharded::run_write(std::vector<Errand>& errands, Level level) const {
    if (errands.empty()) return;
    const bool begins_small = level != Level::async && can_be_large(errands[0].request.body);
    const uint64_t until_ms = now_ms() + context_.timeout_ms(false);
    give_room(errands, begins_small ? kSmallDivisor : 1);
    run_anywhere(errands, level, false);
    if (begins_small && std::ranges::any_of(errands, &Errand::exceeds_limit))
        run_in_turn(errands, level, until_ms);
}

void Sharded::run_in_turn(std::vector<Errand>& errands, Level level, uint64_t until_ms) const {
    LargeWrites& turns = context_.host.large_writes();
    const auto end_turn = [](LargeWrites* of) { of->end(); };
    const auto is_refused = [](const Errand& each) {
        return each.exceeds_limit() || each.reply->status.code() == base::Code::full;
    };
    bool needs_reports = false;
    for (; now_ms() < until_ms; std::this_thread::sleep_for(kPause)) {
        const std::optional<size_t> recent = turns.begin(now_ms());
        if (!recent) continue;
        const std::unique_ptr<LargeWrites, decltype(end_turn)> turn(&turns, end_turn);
        if (needs_reports && *recent != 0) continue;
        const auto before = std::ranges::count_if(errands, is_refused);
        for (Errand& each : errands) {
            if (each.exceeds_limit()) each.reply.reset();
        }
        // Each write that the reports do not include yet halves the room.
        give_room(errands, uint64_t{1} << std::min<size_t>(*recent, 6));
        run_anywhere(errands, level, false);
        if (std::ranges::count_if(errands, is_refused) < before) turns.note_write(now_ms());
        if (std::ranges::none_of(errands, &Errand::exceeds_limit) || *recent == 0) return;
        needs_reports = true;
    }
    for (Errand& each : errands) {
        if (each.exceeds_limit())
            each.reply = {base::Status::make_busy("other large writes are running; try again")};
    }
}

}  // namespace grape::net::cluster::gateway
