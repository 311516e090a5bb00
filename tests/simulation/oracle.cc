#include "tests/simulation/oracle.h"

#include <algorithm>
#include <utility>

#include "core/base/checksum.h"
#include "net/cluster/codec.h"
#include "net/cluster/commands.h"

template <>
struct grape::net::cluster::Form<grape::simulation::PointCommand::Kind> {
    using Kind = simulation::PointCommand::Kind;
    static constexpr Kind first = Kind::look, last = Kind::erase;
};

namespace grape::simulation {

using cluster::Level;

namespace {

// Votes and stored entries must be durable when they are reported. Otherwise the damage would show
// only after a crash within a few milliseconds, and further faults.
void check_promise(const raft::Message& message, const cluster::StoredNode& disk) {
    const bool is_vote = message.is_granted && !message.is_pre_vote;
    const bool reports_entries = message.type == raft::Message::Type::append_result &&
                                 message.rejected == 0 && message.index != 0;
    if (!is_vote && !reports_entries) return;
    const auto found = disk.logs.find(message.from);
    require(found != disk.logs.end(), "replica ", message.from, " answered without a durable log");
    const auto& [header, entries] = found->second;
    if (header.term > message.term) return;
    const bool is_durable = is_vote ? header.voted_for == message.to
                                    : header.snapshot.index + entries.size() >= message.index;
    require(header.term == message.term && is_durable, "replica ", message.from, " reported ",
            is_vote ? "a vote" : "an entry", " that is not durable");
}

void check_change(cluster::GroupId group, const raft::Configuration& before,
                  const raft::Configuration& after) {
    // The replicas of an older plan may have been deleted.
    require(before.epoch <= after.epoch, "group ", group, " returned to an older plan");
    const auto kept = static_cast<size_t>(std::ranges::count_if(
        before.members,
        [&after](const raft::Member& each) { return each.is_voter && after.is_voter(each.id); }));
    // Otherwise the old and the new voters could have majorities without a common member.
    require(before.voters() + after.voters() <= 2 * kept + 1, "group ", group,
            " changed several voters at once");
}

uint64_t splits_in(const std::string& request) {
    return request.starts_with("request ") ? std::stoull(request.substr(8)) : 0;
}

constexpr std::string_view kPointMark = "point ";

bool change_points(Points& points, std::string_view request, uint64_t version) {
    using Kind = PointCommand::Kind;
    const auto command = *cluster::decode<PointCommand>(request.substr(kPointMark.size()));
    for (const auto& [id, argument] : command.points) {
        const bool is_missing = !points.contains(id);
        if (command.kind == Kind::touch && is_missing) return false;
        if (command.kind == Kind::erase && (is_missing || points[id].version != argument))
            return false;
    }
    for (const auto& [id, argument] : command.points) {
        points[id].version = version;
        if (command.kind == Kind::put) points[id].value = argument;
        if (command.kind == Kind::erase) points.erase(id);
    }
    return true;
}

}  // namespace

raft::Data point_request(const PointCommand& command) {
    return std::make_shared<const std::string>(base::cat(kPointMark, cluster::encode(command)));
}

PointReply point_reply(std::string_view result) {
    return *cluster::decode<PointReply>(result.substr(16, result.size() - 17));
}

raft::Data client_request(uint64_t splits) {
    return std::make_shared<const std::string>(base::cat("request ", splits));
}

raft::Data ShardData::apply(const raft::Entry& entry) {
    const uint64_t words[] = {entry.term, entry.call};
    hash = base::checksum({reinterpret_cast<const char*>(words), sizeof(words)}, hash);
    ++index;
    if (entry.command == nullptr) return nullptr;
    if (entry.command->starts_with(kPointMark))
        return answer(*entry.command, true, change_points(points, *entry.command, index));
    const std::optional<cluster::SplitStep> step = cluster::decode_step(*entry.command);
    if (!step) return answer(*entry.command, true);
    const bool finds_points = ownership.trims(*step) && hash % 2 == 0;
    if (!finds_points) ownership = ownership.after(*step, index);
    return std::make_shared<const std::string>(cluster::encode_ownership(ownership));
}

raft::Data ShardData::answer(const std::string& request, bool is_write, bool is_applied) const {
    std::string out;
    base::append_le(out, index);
    base::append_le(out, hash);
    if (request.starts_with(kPointMark)) out += cluster::encode(PointReply{is_applied, points});
    out += ownership.accepts(splits_in(request), is_write) ? 'y' : 'n';
    return std::make_shared<const std::string>(std::move(out));
}

void Oracle::note_fork(cluster::GroupId child, const ShardData& data) {
    std::vector<uint64_t>& hashes = groups_[child].hashes;
    if (hashes.size() == 1) hashes.resize(data.index + 1, data.hash);
    require(hashes.at(data.index) == data.hash, "replicas made different copies for ", child);
}

void Oracle::note_sent(const cluster::GroupMessage& sent, const cluster::StoredNode& disk) {
    const raft::Message& message = sent.message;
    check_promise(message, disk);
    if (message.type == raft::Message::Type::append) {
        const auto [leader, is_new] =
            groups_[sent.group].leaders.try_emplace(message.term, message.from);
        counts_.elections += is_new ? 1 : 0;
        require(leader->second == message.from, "two leaders in term ", message.term, " of group ",
                sent.group);
    } else if (message.is_granted && !message.is_pre_vote) {
        auto& votes = groups_[sent.group].votes;
        const auto vote = votes.try_emplace({message.term, message.from}, message.to).first;
        require(vote->second == message.to, "replica ", message.from, " voted twice in a term");
    }
}

void Oracle::forget_votes(cluster::NodeId node) {
    for (auto& [group, history] : groups_) {
        std::erase_if(history.votes, [node](const auto& each) {
            return cluster::node_of(each.first.second) == node;
        });
    }
}

void Oracle::forget_after(cluster::GroupId group, uint64_t index) {
    History& history = groups_[group];
    history.hashes.resize(std::min<size_t>(history.hashes.size(), index + 1));
    history.acknowledged = std::min(history.acknowledged, index);
    history.configuration = nullptr;
    history.leaders.clear();
    history.votes.clear();
    history.is_revived = true;
    applied_.clear();
    if (group == cluster::kMetadataGroup) catalogues_.clear();
}

void Oracle::note_applied(cluster::GroupId group, const raft::Entry& entry,
                          const ShardData& after) {
    std::vector<uint64_t>& hashes = groups_[group].hashes;
    if (after.index < hashes.size()) {
        return require(hashes[after.index] == after.hash, "replicas of group ", group,
                       " applied different entries at index ", after.index);
    }
    hashes.push_back(after.hash);
    if (observer && entry.command != nullptr && entry.command->starts_with(kPointMark))
        observer(group, after);
    if (entry.command != nullptr && entry.command->starts_with("request ") &&
        after.answer(*entry.command, true)->ends_with('y') && !groups_[group].is_revived) {
        require(splits_in(*entry.command) >= groups_[group].splits && !groups_[group].is_replaced,
                "group ", group, " took a write for slots that it has given away");
        groups_[group].written_index = after.index;
    }
    if (entry.configuration != nullptr) {
        const auto before = std::exchange(groups_[group].configuration, entry.configuration);
        if (before != nullptr && !groups_[group].is_revived)
            check_change(group, *before, *entry.configuration);
    }
    if (entry.call == 0) return;
    require(!unchecked_.contains(entry.call) ||
                after.answer(*entry.command, true)->ends_with('y') ||
                splits_in(*entry.command) != after.ownership.splits ||
                after.ownership.phase != cluster::Ownership::Phase::frozen,
            "a split of group ", group, " refused an acknowledged write");
    require(applied_.emplace(entry.call, after.index).second, "a write was applied twice");
    require(!refused_.contains(entry.call), "a refused write was applied");
}

void Oracle::note_catalogue(const cluster::Catalogue& catalogue) {
    const uint64_t hash = base::checksum(cluster::encode_catalogue(catalogue));
    const auto [known, is_new] = catalogues_.try_emplace(catalogue.index, hash);
    require(known->second == hash, "different catalogues at index ", catalogue.index);
    if (!is_new) return;
    require(catalogue.is_consistent(), "inconsistent catalogue at index ", catalogue.index);
    if (catalogue.index != catalogues_.rbegin()->first) return;
    for (const auto& [group, shard] : catalogue.shards) {
        if (shard.parent != 0) parents_.try_emplace(group, shard.parent);
        History& history = groups_[group];
        history.splits = shard.splits;
        if (shard.parent != 0) continue;
        const auto parent = parents_.extract(group);
        if (parent.empty()) continue;
        const cluster::Shard* old = catalogue.find_shard(parent.mapped());
        counts_.splits += old == nullptr || old->first_slot != shard.first_slot ? 1 : 0;
        groups_[parent.mapped()].is_replaced = old == nullptr || old->is_retired;
        require(groups_[parent.mapped()].written_index < shard.fork_index, "group ", group,
                " lacks a write of its parent");
    }
}

void Oracle::note_call(const cluster::Call& call, uint64_t now_ms) {
    const uint64_t index_min = call.level == Level::eventual  ? 0
                               : call.level == Level::session ? call.index
                                                              : acknowledged(call.group);
    calls_[call.id] = {call, now_ms, index_min,
                       call.level == Level::linearizable ? groups_[call.group].splits : 0};
}

void Oracle::note_outcome(const cluster::Outcome& outcome, uint64_t now_ms,
                          uint64_t catalogue_index) {
    const auto node = calls_.extract(outcome.call);
    require(!node.empty(), "a call ended twice");
    const auto& [call, started_ms, index_min, splits_min] = node.mapped();
    const bool is_write = cluster::is_write(call.level);
    if (!outcome.status.ok()) {
        ++counts_.failed_calls;
        const bool is_busy = outcome.status.code() == base::Code::busy;
        require(!is_busy || now_ms >= started_ms + call.timeout_ms, "a call gave up early");
        if (!is_write || !is_busy) return;
        require(!applied_.contains(call.id), "an applied write was reported as refused");
        refused_.insert(call.id);
        return;
    }
    if (call.level == Level::async && outcome.result == nullptr) unchecked_.insert(call.id);
    if (call.level == Level::async) return;
    ++(is_write ? counts_.writes : counts_.reads);
    History& history = groups_[call.group];
    uint64_t index = outcome.index;
    if (call.group != cluster::kMetadataGroup) {
        index = base::load_le<uint64_t>(outcome.result->data());
        require(base::load_le<uint64_t>(outcome.result->data() + 8) == history.hashes.at(index),
                "a result matches no state of group ", call.group);
        require(outcome.result->ends_with('n') || splits_in(*call.request) >= splits_min, "group ",
                call.group, " answered a read for slots that it has given away");
        require(!is_write || (applied_[call.id] == index && outcome.index == index),
                "an acknowledged write is not in the log of group ", call.group);
    }
    require(call.group != cluster::kMetadataGroup || call.node == 0 || catalogue_index >= index_min,
            "node ", call.node, " confirmed an old catalogue, with old aliases and shard keys");
    require(index >= index_min, is_write ? "a write" : "a read", " of group ", call.group,
            " saw index ", index, " after ", index_min, " was acknowledged");
    history.acknowledged = std::max(history.acknowledged, index);
}

}  // namespace grape::simulation
