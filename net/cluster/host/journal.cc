#include "net/cluster/host/journal.h"

#include "net/cluster/host/founding.h"
#include "net/transport/run_on.h"

namespace grape::net::cluster::host {

using base::LogLevel;

void Journal::note_data(const View& view, const ReplicaReport& own) {
    const Catalogue& catalogue = *view.catalogue;
    if (!own.is_faulty && faulty_.erase(own.group) != 0)
        write(LogLevel::info, "replica ", own.id, " was copied again");
    if (own.is_faulty && faulty_.insert(own.group).second) {
        write(LogLevel::error, "replica ", own.id, " of ", catalogue.name_of(own.group),
              " differs from its log or from the other replicas; if another one is sound, it is ",
              "not read until it has been copied again");
    }
    if (!view.has_diverged(own.group)) return static_cast<void>(diverged_.erase(own.group));
    if (!diverged_.insert(own.group).second) return;
    std::string list;
    for (const ReplicaId each : catalogue.shards.at(own.group).hosts) {
        const ReplicaReport* report = view.report_of(own.group, each);
        if (report == nullptr) continue;
        list += base::cat("; ", each, " has ", report->measured.points, " points",
                          report->is_faulty ? " and is faulty" : "");
    }
    write(LogLevel::error, "the replicas of ", catalogue.name_of(own.group), " differ", list);
}

void Journal::note_outdated(const Catalogue& catalogue, ReplicaKey replica) const {
    write(LogLevel::error, "replica ", replica.id, " of ", catalogue.name_of(replica.group),
          " has gone back in time, and gets its writes again; was node ", node_of(replica.id),
          " started from an older copy of its directory?");
}

void Journal::check_address(const View& view, const std::string& named) const {
    const auto own = view.catalogue->nodes.find(view.self);
    if (own == view.catalogue->nodes.end()) return;
    const std::string& known = own->second.address;
    if (named != known) {
        write(LogLevel::warning, "other nodes look for this one at ", known, "; they will use ",
              named, " if only that address reaches it");
    } else if (!known.ends_with(base::cat(':', network_.port()))) {
        write(LogLevel::warning, "other nodes look for this one at ", known,
              ", but it has the port ", network_.port(),
              "; to change that, set cluster.p2p.address");
    }
}

void Journal::note(const View& view) {
    if (catalogue_ != nullptr && catalogue_ != view.catalogue)
        note_catalogue(*catalogue_, *view.catalogue);
    catalogue_ = view.catalogue;
    const std::set<NodeId> refused_before = std::exchange(refused_, network_.refused_nodes());
    for (const NodeId id : refused_) {
        if (!refused_before.contains(id))
            write(LogLevel::error, too_old(base::cat("node ", id)).message());
    }
    for (const auto& [id, node] : catalogue_->nodes) {
        if (!view.is_alive(id)) {
            if (silent_.insert(id).second) note_silence(view, id, node);
        } else if (silent_.erase(id) != 0) {
            write(LogLevel::info, "node ", id, " is up again");
        }
    }
    note_own_replicas(view);
}

void Journal::note_catalogue(const Catalogue& before, const Catalogue& now) const {
    for (const auto& [id, node] : now.nodes) {
        const auto old = before.nodes.find(id);
        if (old == before.nodes.end()) {
            write(LogLevel::info, "node ", id, " has joined at ", node.address);
        } else if (node.is_leaving && !old->second.is_leaving) {
            write(LogLevel::info, "node ", id, " is leaving");
        } else if (node.address != old->second.address) {
            write(LogLevel::info, "node ", id, " has moved to ", node.address);
        }
    }
    for (const auto& [id, node] : before.nodes) {
        if (!now.nodes.contains(id)) write(LogLevel::info, "node ", id, " was removed");
    }
    for (const auto& [group, shard] : before.shards) {
        const Shard* later = now.find_shard(group);
        if (shard.parent == 0 || before.shards.at(shard.parent).child != group ||
            (later != nullptr && later->parent != 0))
            continue;
        write(later ? LogLevel::info : LogLevel::warning, "the split that makes shard ",
              shard.number, " of '", shard.collection,
              later ? "' is finished" : "' was taken back");
    }
    if (now.format != before.format)
        write(LogLevel::info, "the cluster uses the format ", now.format);
}

void Journal::note_silence(const View& view, NodeId id, const NodeRecord& node) {
    if (refused_.contains(id)) return;
    if (view.report_from(id).has_stopped) return write(LogLevel::info, "node ", id, " has stopped");
    if (view.is_heard(id)) {
        return write(LogLevel::warning, "node ", id, " sends messages, but gets none at ",
                     node.address, "; check its port and the firewall");
    }
    static_cast<void>(transport::run_on(asking_, [this, id, node] {
        const base::Result<Contact> found = contact(network_, node.address);
        write(LogLevel::warning, "node ", id, " is silent: ",
              !found.ok() ? found.status().message()
              : found->identity.key != node.key
                  ? "another node answers at " + node.address
                  : "it answers, but its messages do not arrive here");
    }));
}

void Journal::note_own_replicas(const View& view) {
    const auto own = view.peers.find(view.self);
    if (own == view.peers.end() || own->second.report == report_) return;
    const std::shared_ptr<const Report> before = std::exchange(report_, own->second.report);
    if (report_->usage.is_short && !(before && before->usage.is_short))
        write(LogLevel::warning, "memory or disk space is short, so other nodes should lead");
    for (const ReplicaReport& each : report_->replicas) {
        const ReplicaReport* old = before ? before->find(each.group) : nullptr;
        const Shard* shard = view.catalogue->find_shard(each.group);
        // The first election of a group is no news.
        if (!each.is_leader || each.term <= 2 || shard == nullptr) continue;
        if (old != nullptr && old->is_leader && old->term == each.term) continue;
        write(LogLevel::info, "elected leader of ",
              each.group == kMetadataGroup ? "the catalogue"
                                           : "a shard of '" + shard->collection + "'",
              " (replica ", each.id, ", term ", each.term, ")",
              silent_.empty() ? "" : base::cat(" while node ", *silent_.begin(), " is down"));
    }
}

}  // namespace grape::net::cluster::host
