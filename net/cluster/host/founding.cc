#include "net/cluster/host/founding.h"

#include <algorithm>
#include <ctime>
#include <set>
#include <thread>

#include "core/base/random.h"
#include "core/engine/archive/address.h"
#include "core/engine/archive/binding.h"
#include "net/cluster/commands.h"
#include "net/cluster/host/questions.h"
#include "storage/directory/directory.h"
#include "storage/directory/directory_keys.h"
#include "storage/directory/directory_lock.h"

namespace grape::net::cluster::host {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kIdentityTimeoutMs = 2000, kJoinTimeoutMs = 15'000;
constexpr uint64_t kUnreachedMsMax = 10'000;  // a new host name may need a moment

template <typename Reply>
Result<Reply> ask_once(link::Network& network, const std::string& address, const Question& question,
                       uint64_t timeout_ms) {
    GRAPE_ASSIGN(const std::unique_ptr<link::Conversation> conversation, network.converse(address));
    return ask<Reply>(*conversation, question, timeout_ms);
}

Result<Catalogue> join(link::Network& network, const std::string& member, const AskToJoin& self) {
    GRAPE_ASSIGN(const Contact other, contact(network, member));
    if (other.traits.format < kOldestPeerFormat) return too_old(member);
    GRAPE_ASSIGN(const auto bytes, ask_once<std::string>(network, member, self, kJoinTimeoutMs));
    GRAPE_ASSIGN(Catalogue catalogue, decode_catalogue(bytes));
    if (catalogue.node_with_key(self.key) != 0) return catalogue;
    return Status::make_busy(member, ": does not know this node yet");
}

Result<Catalogue> found(link::Network& network, const std::vector<std::string>& addresses,
                        uint64_t key) {
    std::vector<NodeRecord> founders;
    std::string member;  // of a cluster that exists already
    Status missing;
    uint64_t format = kFormat;
    for (const std::string& address : addresses) {
        const Result<Contact> other = contact(network, address);
        if (!other.ok()) missing = other.status();
        if (!other.ok()) continue;
        const auto& [identity, traits] = *other;
        if (traits.format < kOldestPeerFormat) return too_old(address);
        founders.push_back({identity.key, address, false, traits.zone, traits.is_gateway});
        format = std::min(format, traits.format);
        if (identity.catalogue.empty()) continue;
        GRAPE_ASSIGN(Catalogue catalogue, decode_catalogue(identity.catalogue));
        if (catalogue.node_with_key(key) != 0) return catalogue;
        member = address;
    }
    const auto self = std::ranges::find(founders, key, &NodeRecord::key);
    if (!member.empty() && self != founders.end())
        return join(network, member, {key, self->address});
    GRAPE_TRY(missing);
    if (self == founders.end())
        return Status::make_invalid("cluster.bootstrap: none of the addresses is this node");
    std::set<uint64_t> keys;
    for (const NodeRecord& each : founders) {
        if (keys.insert(each.key).second) continue;
        return Status::make_invalid("cluster.bootstrap: ", each.address, " names a node twice");
    }
    return Catalogue::found(founders, format);
}

// Members try to reach each of their nodes at least once per second.
std::string wait_for_seeker(const link::Network& network) {
    constexpr uint64_t kWaitMs = 2500;
    const uint64_t end_ms = link::monotonic_ms() + kWaitMs;
    while (network.recent_seeker().empty() && link::monotonic_ms() < end_ms)
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    return network.recent_seeker();
}

// Repeats an attempt until it succeeds or is invalid, and logs each new reason for waiting.
Result<Catalogue> wait_for(const Options& options,
                           const std::function<Result<Catalogue>()>& attempt) {
    std::string last_reason;
    uint64_t end_ms = UINT64_MAX;
    while (!options.is_stopping()) {
        Result<Catalogue> catalogue = attempt();
        if (catalogue.ok() || catalogue.status().code() == base::Code::invalid) return catalogue;
        const bool is_unreached = catalogue.status().code() == base::Code::not_found;
        end_ms =
            is_unreached ? std::min(end_ms, link::monotonic_ms() + kUnreachedMsMax) : UINT64_MAX;
        if (link::monotonic_ms() >= end_ms) return catalogue;
        if (const std::string& reason = catalogue.status().message(); reason != last_reason) {
            base::log(options.logger, base::LogLevel::info, "waiting for other nodes: " + reason);
            last_reason = reason;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(200));
    }
    return Status::make_cancelled("stopped before this node became a member of a cluster");
}

std::string time_text(uint64_t wall_ms) {
    const auto seconds = static_cast<time_t>(wall_ms / 1000);
    tm parts = {};
    char text[64];
    return {text,
            std::strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%SZ", ::gmtime_r(&seconds, &parts))};
}

std::vector<std::string> describe_losses(const Revival& revival) {
    std::vector<std::string> lines;
    if (revival.may_lack_changes)
        lines.emplace_back(
            "the last changes of collections, aliases and shard keys may be missing");
    for (const Loss& each : revival.losses) {
        const std::string name = revival.catalogue.name_of(each.group);
        if (each.is_total) {
            lines.push_back(name + " is lost, and unavailable until it is restored");
        } else if (each.last_write_ms == 0) {
            lines.push_back(name + " may lack its last writes");
        } else {
            lines.push_back(
                base::cat(name, " may lack the writes after ", time_text(each.last_write_ms)));
        }
    }
    if (lines.empty()) lines.emplace_back("no acknowledged write is missing");
    return lines;
}

Status report_losses(const Options& options, const Revival& revival) {
    std::string text;
    for (const std::string& line : describe_losses(revival)) {
        base::log(options.logger, base::LogLevel::warning, "recovery: " + line);
        text += line + '\n';
    }
    const base::Path path = options.directory / "recovery.txt";
    GRAPE_TRY(base::remove_file(path, nullptr));
    GRAPE_ASSIGN(base::File file, base::File::open(path, base::File::Mode::create, nullptr));
    GRAPE_TRY(file.write_at(0, base::as_bytes(text)));
    return file.sync();
}

// Returns the survivors in the catalogue, after checking that the other nodes do not run.
Result<std::map<NodeId, NodeRecord>> survivors_in(link::Network& network, const Options& options,
                                                  const Catalogue& catalogue, NodeId self) {
    std::map<NodeId, NodeRecord> nodes = catalogue.nodes;
    for (const NodeId id : options.lost_nodes) {
        const auto lost = nodes.extract(id);
        if (lost.empty() || id == self) continue;
        const Result<Contact> found = contact(network, lost.mapped().address);
        if (found.ok() && found->identity.key == lost.mapped().key)
            return Status::make_invalid("cluster.lost_nodes: node ", id, " is running");
    }
    return nodes;
}

Result<Catalogue> try_to_outlive(link::Network& network, const Options& options,
                                 const Remains& own) {
    const AskRemains question = {own.catalogue.cluster_id,
                                 {options.lost_nodes.begin(), options.lost_nodes.end()}};
    std::vector<Remains> all = {own};
    for (;;) {
        GRAPE_ASSIGN(auto missing, survivors_in(network, options, newest_catalogue(all), own.node));
        if (!missing.contains(own.node))
            return Status::make_invalid("cluster.lost_nodes: this node is not among the survivors");
        const NodeId first = missing.begin()->first;
        for (const Remains& each : all) missing.erase(each.node);
        if (missing.empty()) break;
        const auto& [id, node] = *missing.begin();
        const Result<Contact> found = contact(network, node.address);
        const auto later = decode_catalogue(found.ok() ? found->identity.catalogue : "");
        const auto is_kept = [&](NodeId each) { return later->nodes.contains(each); };
        if (later.ok() && found->identity.key == node.key && is_kept(own.node) &&
            std::ranges::none_of(options.lost_nodes, is_kept))
            return *later;
        const Result<Remains> other =
            ask_once<Remains>(network, node.address, question, kJoinTimeoutMs);
        if (!other.ok() || other->node != id || !other->catalogue.is_consistent()) {
            return Status::make_busy("node ", id,
                                     " must be started with the same --lost-nodes, or ",
                                     "be named there (", other.status().message(), ")");
        }
        if (first != own.node) return Status::make_busy("node ", first, " has not decided yet");
        all.push_back(*other);
    }
    if (const NodeId last = *options.lost_nodes.rbegin(); last > newest_catalogue(all).last_node)
        return Status::make_invalid("cluster.lost_nodes: there is no node ", last);
    GRAPE_ASSIGN(const uint64_t cluster_id, base::random_id());
    Revival revival = revive(all, cluster_id);
    GRAPE_TRY(report_losses(options, revival));
    return std::move(revival.catalogue);
}

// Checks the key too. An archive that the cluster does not continue must learn that it has ended.
Status settle_archive(const Options& options) {
    using engine::archive::Address;
    engine::OpenOptions opening;
    opening.path = options.directory;
    opening.key = options.key;
    opening.background = false;
    opening.logger = options.logger;
    GRAPE_ASSIGN(const auto database, engine::Database::open(opening));
    GRAPE_ASSIGN(const engine::Health health, database->health());
    GRAPE_TRY(database->close());
    if (!health.archive) return {};
    if (options.archive.empty() && !options.is_archive_off) {
        return Status::make_invalid(options.directory, ": its database has an archive; give all ",
                                    "nodes that address, or the address `off`");
    }
    const Result<Address> next = Address::read(options.archive, Address::Use::write, 0);
    if (next.ok() &&
        (health.archive->is_unused || next->store->address() == health.archive->address))
        return {};
    opening.archive = engine::archive::kOff;
    GRAPE_ASSIGN(const auto without, engine::Database::open(opening));
    return without->close();
}

}  // namespace

// GRAPE moves last, so that a start after a crash continues.
Status set_database_aside(const Options& options) {
    const base::Path& directory = options.directory;
    if (options.founders.empty()) {
        return Status::make_invalid(directory, ": has the database of a single server, which can ",
                                    "found a cluster with --bootstrap, but not join one");
    }
    GRAPE_ASSIGN(const base::Path bound, storage::directory::bind_directory(directory, false));
    const base::Path aside = directory / kSingleFolder;
    if (!base::exists(aside)) GRAPE_TRY(settle_archive(options));
    GRAPE_ASSIGN(const auto lock, storage::directory::lock_directory(bound));
    GRAPE_TRY(base::make_directory(aside, nullptr));
    for (const char* name :
         {"store", "files", "KEYS", "ARCHIVE", "DELAY", "RESERVE", "GRAPE.upgrade", "GRAPE"}) {
        if (!base::exists(directory / name)) continue;
        GRAPE_TRY(base::rename_directory(directory / name, aside / name));
        GRAPE_TRY(base::sync_directory(aside, nullptr));
        GRAPE_TRY(base::sync_directory(directory, nullptr));
    }
    return base::remove_file(directory / "socket", nullptr);
}

Result<Catalogue> outlive(link::Network& network, const Options& options, const Remains& own) {
    return wait_for(options, [&] { return try_to_outlive(network, options, own); });
}

Result<Contact> contact(link::Network& network, const std::string& address) {
    GRAPE_ASSIGN(const std::unique_ptr<link::Conversation> conversation, network.converse(address));
    GRAPE_ASSIGN(Identity identity,
                 ask<Identity>(*conversation, AskIdentity(), kIdentityTimeoutMs));
    const Result<Traits> traits = ask<Traits>(*conversation, AskTraits(), kIdentityTimeoutMs);
    if (traits.status().code() != base::Code::corrupt) GRAPE_TRY(traits.status());
    return Contact{std::move(identity), traits.ok() ? *traits : Traits()};
}

Status too_old(std::string_view node) {
    return Status::make_invalid(node, " runs Grape 0.3 or 0.4, which cannot be in a cluster with ",
                                "this version; stop all nodes, upgrade them, and start them again");
}

Result<NodeRecord> check_joiner(link::Network& network, const Catalogue& catalogue, uint64_t key,
                                const std::string& address) {
    const Result<Contact> found = contact(network, address);
    if (!found.ok()) {
        return Status::make_not_found("cluster.p2p.address: the cluster cannot reach this node at ",
                                      address, " (", found.status().message(), ")");
    }
    const auto& [identity, traits] = *found;
    if (identity.key != key) {
        const NodeId other = catalogue.node_with_key(identity.key);
        return Status::make_invalid("cluster.p2p.address: ", address, " is the address of ",
                                    other == 0 ? "another node" : base::cat("node ", other),
                                    ", which is running");
    }
    if (traits.format < std::max(catalogue.format, kOldestPeerFormat))
        return Status::make_invalid("cluster.join: the cluster needs a newer version of Grape");
    return NodeRecord{key, address, false, traits.zone, traits.is_gateway};
}

Result<Catalogue> become_member(link::Network& network, const Options& options, uint64_t key) {
    std::vector<std::string> founders = options.founders;
    std::ranges::sort(founders);  // so that the order of the list does not matter
    AskToJoin self = {key, options.address, network.port()};
    std::string member = options.join;
    if (founders.size() == 1) member = wait_for_seeker(network);
    if (founders.size() == 1 && !member.empty()) {
        self.address = founders.front();
        base::log(options.logger, base::LogLevel::warning,
                  base::cat(member, " looks for a node here, so this one joins its cluster"));
    }
    return wait_for(options, [&] {
        return member.empty() ? found(network, founders, key) : join(network, member, self);
    });
}

}  // namespace grape::net::cluster::host
