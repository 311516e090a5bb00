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

// The size of other writes is limited by that of the request.
bool can_be_large(const request::RequestBody& body) {
    return std::holds_alternative<request::SetPayload>(body) ||
           std::holds_alternative<request::OverwritePayload>(body) ||
           std::holds_alternative<request::DeletePayload>(body) ||
           std::holds_alternative<request::BatchUpdate>(body) ||
           std::holds_alternative<request::CreateFieldIndex>(body);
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
        each.request.room_bytes = room == 0 ? 0 : std::max(kRoomBytesMin, room / shards / divisor);
        each.request.counts_indexes = catalogue_->format >= 4;
    }
}

// A write first gets a small room. The shards that refuse it have changed nothing, and get it again
// with more room when it is its turn.
void Sharded::run_write(std::vector<Errand>& errands, Level level) const {
    if (errands.empty()) return;
    const bool begins_small = level != Level::async && can_be_large(errands[0].request.body);
    if (catalogue_->format != 0) give_room(errands, begins_small ? kSmallDivisor : 1);
    run_anywhere(errands, level, false);
    if (catalogue_->format == 0 || !begins_small) return;
    const auto is_refused = [](const Errand& each) {
        return each.reply->status.code() == base::Code::limit;
    };
    host::LargeWrites& turns = context_.host.large_writes();
    const uint64_t until_ms = now_ms() + context_.timeout_ms(false);
    std::optional<size_t> recent;
    while (std::ranges::any_of(errands, is_refused)) {
        const bool is_late = now_ms() > until_ms;
        if (is_late || (recent = turns.begin(now_ms()))) break;
        std::this_thread::sleep_for(kPause);
    }
    if (!recent) {
        for (Errand& each : errands) {
            if (is_refused(each))
                each.reply = {base::Status::make_busy("other large writes are running; try again")};
        }
        return;
    }
    const auto end_turn = [](host::LargeWrites* of) { of->end(); };
    const std::unique_ptr<host::LargeWrites, decltype(end_turn)> turn(&turns, end_turn);
    const auto repeat = [&](uint64_t divisor) {
        const auto before = std::ranges::count_if(errands, is_refused);
        for (Errand& each : errands) {
            if (is_refused(each)) each.reply.reset();
        }
        give_room(errands, divisor);
        run_anywhere(errands, level, false);
        const auto after = std::ranges::count_if(errands, is_refused);
        if (after < before) turns.note_write(now_ms());
        return after == 0;
    };
    // Each write that the reports do not include yet halves the room.
    if (repeat(uint64_t{1} << std::min<size_t>(*recent, 6)) || *recent == 0) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(host::LargeWrites::kReportedAfterMs));
    repeat(1);
}

}  // namespace grape::net::cluster::gateway
