// Erases deleted data on all nodes (docs/design/0021).
//
// All replicas first apply the writes so far, so that none of them needs these entries again. The
// nodes then erase one after another, so a majority can always write its log. Meanwhile, a replica
// may copy old data from a node that has not had its turn; the last step detects that.
#include <algorithm>
#include <chrono>
#include <thread>

#include "net/cluster/host/host.h"

namespace grape::net::cluster::host {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kWaitMs = 10'000, kPauseMs = 50;
// Erasing rebuilds graphs. A node that ends closes its connection, which ends the wait at once.
constexpr uint64_t kEraseTimeoutMs = uint64_t{6} * 3600 * 1000;

Status wait_until(const Host& host, std::string_view obstacle,
                  const std::function<Result<bool>()>& is_done, uint64_t wait_ms = kWaitMs) {
    for (uint64_t waited_ms = 0; waited_ms < wait_ms; waited_ms += kPauseMs) {
        GRAPE_TRY(host.check_running());
        GRAPE_ASSIGN(const bool done, is_done());
        if (done) return {};
        std::this_thread::sleep_for(std::chrono::milliseconds(kPauseMs));
    }
    return Status::make_busy(obstacle, "; try again");
}

Status wait_for_old_files(const Host& host, const LogStore& log) {
    GRAPE_ASSIGN(std::vector<uint64_t> files, log.unused_files());
    return wait_until(host, "old files of its log are still in use", [&]() -> Result<bool> {
        GRAPE_ASSIGN(const std::vector<uint64_t> unused, log.unused_files());
        std::erase_if(files, [&](uint64_t each) { return std::ranges::count(unused, each) == 0; });
        return files.empty();
    });
}

// Returns the last entry that each replica of this node must forget; 0 if its group is newer.
std::map<ReplicaId, Forget> own_replicas(const View& view, const AskToErase& wanted) {
    std::map<ReplicaId, Forget> out;
    for (const auto& [group, shard] : view.catalogue->shards) {
        const ReplicaId id = replica_on(shard.hosts, view.self);
        const auto index = wanted.indexes.find(group);
        if (id != 0) out[id] = {{group, id}, index == wanted.indexes.end() ? 0 : index->second};
    }
    return out;
}

bool has_new_replica(const Catalogue& before, const Catalogue& after) {
    return std::ranges::any_of(after.shards, [&before](const auto& each) {
        const auto& [group, now] = each;
        const Shard* old = before.find_shard(group);
        if (old == nullptr) return now.parent != 0 || now.fork_index != 0;  // a split has made it
        return group != kMetadataGroup && now.epoch != old->epoch;
    });
}

Status moved_meanwhile() {
    return Status::make_busy("a replica is being copied to another node; try again afterwards");
}

// A node that does not know a question sends an empty reply.
Result<uint64_t> ask_node(link::Network& network, NodeId id, const NodeRecord& node,
                          const Question& question) {
    const auto conversation = network.converse(node.address);
    const Result<raft::Data> bytes = conversation.ok()
                                         ? (*conversation)->ask(encode(question), kEraseTimeoutMs)
                                         : conversation.status();
    if (!bytes.ok()) return Status::make_busy("node ", id, ": ", bytes.status().message());
    if ((*bytes)->empty()) return Status::make_unsupported("node ", id, " needs an upgrade");
    using Both = std::pair<Status, uint64_t>;
    GRAPE_ASSIGN(const Both reply, decode<Both>(**bytes));
    if (!reply.first.ok()) return reply.first.with_context(base::cat("node ", id));
    return reply.second;
}

}  // namespace

Result<AskToErase> Host::catch_up_everywhere() {
    const std::shared_ptr<const View> current = view();
    std::vector<Call> latest, everywhere;
    for (const auto& [group, shard] : current->catalogue->shards) {
        if (group != kMetadataGroup && (shard.is_moving || shard.is_splitting()))
            return moved_meanwhile();
        latest.push_back({0, group, Level::linearizable, nullptr, kWaitMs});
    }
    AskToErase out = {current->catalogue->cluster_id, {}};
    const std::vector<Outcome> indexes = run(latest);
    for (size_t i = 0; i < latest.size(); ++i) {
        if (indexes[i].status.code() == base::Code::not_found) continue;
        GRAPE_TRY(indexes[i].status);
        const GroupId group = latest[i].group;
        if (group != kMetadataGroup) out.indexes[group] = indexes[i].index;
        for (const NodeId node : nodes_of(current->catalogue->shards.at(group).hosts)) {
            everywhere.push_back(
                {0, group, Level::session, nullptr, kWaitMs, indexes[i].index, node});
        }
    }
    const std::vector<Outcome> reads = run(everywhere);
    for (size_t i = 0; i < reads.size(); ++i) {
        if (reads[i].status.ok() || reads[i].status.code() == base::Code::not_found) continue;
        return Status::make_busy("node ", everywhere[i].node,
                                 " is down or lacks recent writes; start or remove it");
    }
    return out;
}

Status Host::erase_deleted() {
    const auto is_retired = [](const auto& each) { return each.second.is_retired; };
    GRAPE_TRY(wait_until(
        *this, "a shard that was split is not deleted yet",
        [&] { return Result<bool>(std::ranges::none_of(view()->catalogue->shards, is_retired)); },
        kRetiredMs + kWaitMs));
    GRAPE_ASSIGN(const std::shared_ptr<const Catalogue> before, latest_catalogue(kWaitMs));
    GRAPE_ASSIGN(const AskToErase wanted, catch_up_everywhere());
    std::map<NodeId, uint64_t> marks;
    for (const auto& [id, node] : before->nodes) {
        GRAPE_ASSIGN(marks[id], ask_node(network_, id, node, wanted));
    }
    for (const auto& [id, node] : before->nodes) {
        GRAPE_ASSIGN(const uint64_t mark, ask_node(network_, id, node, AskIfErased{}));
        if (mark != marks[id]) return moved_meanwhile();
    }
    GRAPE_ASSIGN(const std::shared_ptr<const Catalogue> after, latest_catalogue(kWaitMs));
    return has_new_replica(*before, *after) ? moved_meanwhile() : Status();
}

Result<uint64_t> Host::erase_here(const AskToErase& wanted) {
    if (view() == nullptr || view()->catalogue->cluster_id != wanted.cluster_id)
        return Status::make_busy("it is not a member of this cluster");
    if (is_erasing_.test_and_set()) return Status::make_busy("another call is still erasing");
    const std::unique_ptr<std::atomic_flag, void (*)(std::atomic_flag*)> turn(
        &is_erasing_, [](std::atomic_flag* flag) { flag->clear(); });
    const uint64_t mark = shards_.fetch_mark();
    std::map<ReplicaId, Forget> own;
    GRAPE_TRY(wait_until(*this, "its log still has deleted data", [&]() -> Result<bool> {
        const std::vector<ReplicaId> with_data = shards_.replicas();
        GRAPE_ASSIGN(const auto first_indexes, log_->first_indexes());
        own = own_replicas(*view(), wanted);
        bool is_done = std::ranges::all_of(with_data, [&](auto id) { return own.contains(id); });
        for (const auto& [id, first] : first_indexes) {
            const auto found = own.find(id);
            if (found != own.end() && first > found->second.index) continue;
            if (found != own.end()) events_.put(found->second);
            is_done = false;
        }
        return is_done;
    }));
    // The compaction sees only the deletions that have left the log file of the store.
    GRAPE_TRY(wait_for_old_files(*this, *log_));
    GRAPE_TRY(log_->compact());
    GRAPE_TRY(wait_for_old_files(*this, *log_));
    GRAPE_TRY(base::sync_directory(options_.directory / "log/store", nullptr));
    for (const auto& [id, forget] : own) {
        if (forget.index == 0) continue;
        const std::shared_ptr<const ShardData> data = shards_.find(id);
        GRAPE_TRY(check_running());
        if (data != nullptr) GRAPE_TRY(data->erase_deleted());
    }
    return mark;
}

Result<uint64_t> Host::wait_for_copies() {
    const base::Path scratch = options_.directory / "scratch";
    if (view() == nullptr) return Status::make_busy("it is not a member of this cluster");
    GRAPE_TRY(wait_until(*this, "it is making a copy of a shard", [&]() -> Result<bool> {
        shards_.delete_unfinished();
        GRAPE_ASSIGN(const auto parts,
                     base::list_directory(options_.directory / "copies", nullptr));
        GRAPE_ASSIGN(const auto names, base::list_directory(scratch, nullptr));
        return names.empty() && parts.empty();
    }));
    GRAPE_TRY(base::sync_directory(scratch, nullptr));
    return shards_.fetch_mark();
}

}  // namespace grape::net::cluster::host
