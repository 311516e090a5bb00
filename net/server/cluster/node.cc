// Connects the server with its node: settings, headers, and the end of the process.
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <exception>
#include <new>

#include "core/base/split.h"
#include "core/engine/archive/binding.h"
#include "core/request/bm25_options.h"
#include "net/cluster/gateway/archive_keeper.h"
#include "net/cluster/gateway/copies.h"
#include "net/cluster/gateway/janitor.h"
#include "net/cluster/gateway/restores.h"
#include "net/cluster/gateway/text_checks.h"
#include "net/server/call/snapshot_routes.h"
#include "net/server/cluster/open.h"
#include "net/server/cluster/routes.h"

namespace grape::net::server::cluster {

using base::Result;
using base::Status;
using net::cluster::Catalogue;
using net::cluster::KeyPhase;
using net::cluster::Level;
using net::cluster::gateway::Consistency;
using net::cluster::gateway::kUnavailableMs;
using net::cluster::host::Host;

namespace {

constexpr size_t kTokenBytesMin = 16;

std::string with_port(std::string_view address, uint64_t port) {
    const bool has_port = address.find(':') != address.npos && !address.ends_with(']');
    return has_port || address.empty() ? std::string(address) : base::cat(address, ':', port);
}

net::cluster::host::Options options_of(const settings::Settings& settings,
                                       const settings::Program& program, const report::Log& log) {
    net::cluster::host::Options out;
    out.directory = call::storage_directory(settings);
    out.token = settings.cluster_token;
    out.key = settings.encryption_key;
    out.is_archive_off = settings.archive == engine::archive::kOff;
    if (!out.is_archive_off) out.archive = settings.archive;
    out.other_token = settings.alternative_token;
    out.other_key = settings.alternative_encryption_key;
    out.host = settings.peer_host;
    out.port = static_cast<uint16_t>(settings.peer_port);
    for (std::string_view rest = settings.bootstrap; !rest.empty();)
        out.founders.push_back(with_port(base::take_until(',', rest), settings.peer_port));
    out.join = with_port(settings.join, settings.peer_port);
    out.address = with_port(settings.peer_address, settings.peer_port);
    out.transfer_bytes_per_s = settings.transfer_mb_per_s << 20;
    out.memory_bytes_max = settings.memory_max_mb << 20;
    out.node.log.total_bytes = settings.log_max_kb << 10;
    out.node.log.kept_bytes = std::min(out.node.log.kept_bytes, out.node.log.total_bytes / 8);
    out.node.log.copied_bytes_per_s =
        std::min(out.node.log.copied_bytes_per_s, out.transfer_bytes_per_s);
    out.node.balance = {settings.repair_after_s * 1000, settings.balances};
    out.node.zone = settings.zone;
    out.node.is_gateway = settings.is_gateway;
    out.logger = [&log](base::LogLevel level, std::string_view message) {
        log.write(level, "cluster", {{"message", message}});
    };
    out.is_stopping = program.is_stopping;
    out.fail = [&program, &log](const Status& status) {
        log.write(base::LogLevel::error, "the node cannot go on", {{"error", status.message()}});
        program.on_failure(status);
    };
    return out;
}

// A failed allocation makes the node give up its leaderships. Where it cannot be survived, the
// process ends with a line in its log, which needs no memory.
void watch_allocations() {
    std::set_new_handler([] {
        net::cluster::host::note_failed_allocation();
        throw std::bad_alloc();
    });
    static const std::terminate_handler kUsual = std::set_terminate([] {
        try {
            if (const std::exception_ptr thrown = std::current_exception())
                std::rethrow_exception(thrown);
        } catch (const std::bad_alloc&) {
            std::fputs("the node cannot go on: out of memory\n", stderr);
            ::_exit(1);
        } catch (...) {
            kUsual();
        }
        kUsual();
    });
}

bool read_number(std::string_view text, uint64_t& number) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc() && end == text.data() + text.size();
}

Result<Consistency> consistency_of(const call::ClusterHeaders& headers) {
    Consistency out;
    if (headers.consistency == "eventual" || headers.consistency == "session") {
        out.read = headers.consistency == "session" ? Level::session : Level::eventual;
    } else if (!headers.consistency.empty() && headers.consistency != "linearizable") {
        return Status::make_invalid(
            "x-grape-consistency: must be eventual, session or linearizable");
    }
    if (headers.acknowledge == "async" || headers.acknowledge == "all") {
        out.write = headers.acknowledge == "all" ? Level::all : Level::async;
    } else if (!headers.acknowledge.empty() && headers.acknowledge != "quorum") {
        return Status::make_invalid("x-grape-acknowledge: must be async, quorum or all");
    }
    for (std::string_view rest = headers.session; !rest.empty();) {
        std::string_view pair = base::take_until('_', rest);
        uint64_t group = 0;
        if (!read_number(base::take_until('.', pair), group) ||
            !read_number(pair, out.session[group]))
            return Status::make_invalid("x-grape-session: is not from a response of this cluster");
    }
    return out;
}

bool is_linearizable(const call::ClusterHeaders& headers) {
    return headers.consistency.empty() || headers.consistency == "linearizable";
}

rest::KeyState state_in(const Catalogue& catalogue, const std::string& collection,
                        const std::string& tag) {
    static_assert(static_cast<KeyPhase>(rest::KeyState::active) == KeyPhase::active);
    const net::cluster::Collection* found = catalogue.find_collection(collection);
    if (found == nullptr) return rest::KeyState::missing;
    const auto has_tag = [&](auto group) { return catalogue.shards.at(group).key == tag; };
    return std::ranges::any_of(found->shards, has_tag)
               ? static_cast<rest::KeyState>(found->phase_of(tag))
               : rest::KeyState::missing;
}

// Then another node may already use that key.
bool has_switching_key(const net::cluster::Collection& collection) {
    return std::ranges::any_of(collection.inactive_keys,
                               [](const auto& each) { return each.second == KeyPhase::switching; });
}

class ClusterNode final : public call::Cluster {
  public:
    ClusterNode(const settings::Settings& settings, net::cluster::host::Options options)
        : host_(std::move(options)),
          defaults_{static_cast<uint32_t>(settings.default_shards),
                    static_cast<uint32_t>(settings.default_replicas)} {}

    Host& host() { return host_; }
    Status start() {
        GRAPE_TRY(keeper_.read_address());
        GRAPE_TRY(host_.start());
        GRAPE_TRY(janitor_.start());
        GRAPE_TRY(keeper_.start());
        return net::cluster::gateway::take_over_database(host_, defaults_);
    }

    Result<reply::Reply> execute(const request::Request& request,
                                 call::ClusterHeaders& headers) override {
        GRAPE_ASSIGN(Consistency consistency, begin(request, headers));
        Result<reply::Reply> reply =
            net::cluster::gateway::execute(host_, defaults_, request, consistency);
        // A name may mean another vector now.
        if (reply.status().code() == base::Code::invalid ||
            std::holds_alternative<request::DeleteVectorName>(request.body) ||
            std::holds_alternative<request::CopyCollection>(request.body) ||
            std::holds_alternative<request::DeleteCollection>(request.body)) {
            const base::MutexLock lock(mutex_);
            known_texts_.clear();
        }
        // Only clients that use sessions get the header, because it grows with the number of
        // shards.
        if (consistency.read != Level::session) return reply;
        headers.session.clear();
        for (const auto& [group, index] : consistency.session)
            headers.session += base::cat(headers.session.empty() ? "" : "_", group, '.', index);
        return reply;
    }

    Status check_with_texts(const request::Request& request,
                            call::ClusterHeaders& headers) override {
        GRAPE_ASSIGN(Consistency consistency, begin(request, headers));
        return net::cluster::gateway::check_with_texts(host_, request, consistency);
    }

    bool may_be_strict(const std::string& collection) const override {
        const std::shared_ptr<const Catalogue> catalogue = host_.view()->catalogue;
        const net::cluster::Collection* found = catalogue->find_collection(collection);
        return found != nullptr && found->is_strict;
    }

    // Only the shards know the models, so what cannot change any more is cached. Another node may
    // replace the vector, so one request renews the entry from time to time, unless a shard fails.
    Result<request::Bm25Texts> bm25_texts(const std::string& collection, const std::string& vector,
                                          call::ClusterHeaders& request) override {
        GRAPE_TRY(confirm(request));
        constexpr uint64_t kRenewAfterUs = 2'000'000;
        const std::shared_ptr<const net::cluster::Catalogue> catalogue = host_.view()->catalogue;
        const Result<std::string> name = catalogue->resolve(collection);
        const std::pair key(name.ok() ? catalogue->collections.at(*name).shards.front() : 0,
                            vector);
        const uint64_t now_us = base::Clock::system().monotonic_us();
        std::optional<request::Bm25Texts> cached;
        {
            const base::MutexLock lock(mutex_);
            if (const auto found = known_texts_.find(key); found != known_texts_.end()) {
                if (now_us < found->second.until_us) return found->second.texts;
                found->second.until_us = now_us + kRenewAfterUs;
                cached = found->second.texts;
            }
        }
        call::ClusterHeaders headers;
        const Result<reply::Reply> reply = execute({.body = request::GetCollection{collection},
                                                    .write = {},
                                                    .server_timeout_s = cached ? 1U : 0U},
                                                   headers);
        if (!reply.ok() && cached) return *cached;
        GRAPE_TRY(reply.status());
        const auto& info = std::get<reply::CollectionInfo>(reply->body);
        const auto& vectors = info.config.sparse_vectors;
        const auto found = std::ranges::find(vectors, vector, &request::SparseVectorParams::name);
        const base::MutexLock lock(mutex_);
        known_texts_.erase(key);
        if (found == vectors.end()) return request::Bm25Texts();
        request::Bm25Texts texts = request::bm25_texts_of(*found, info.points_count != 0);
        if (found->model != request::kBm25Version2) {
        } else if (name.ok() && !texts.takes_options) {
            known_texts_[key] = {texts, now_us + kRenewAfterUs};
        }
        return texts;
    }

    // For a collection without keys, execute() confirms the catalogue, which is cheaper.
    request::ShardKeysPtr shard_keys(const std::string& collection,
                                     call::ClusterHeaders& headers) override {
        std::shared_ptr<const Catalogue> catalogue = host_.view()->catalogue;
        const net::cluster::Collection* known = catalogue->find_collection(collection);
        const bool guesses = headers.guesses_keys && is_linearizable(headers) && known != nullptr &&
                             known->has_keys && !has_switching_key(*known);
        if (is_linearizable(headers) && !guesses && (known == nullptr || known->has_keys)) {
            if (!confirm(headers).ok()) return nullptr;
            catalogue = host_.view()->catalogue;
            known = catalogue->find_collection(collection);
        }
        if (known == nullptr ? !is_linearizable(headers) : has_switching_key(*known)) {
            constexpr uint64_t kWaitMs = 500;
            static_cast<void>(host_.latest_catalogue(kWaitMs));
            catalogue = host_.view()->catalogue;
        }
        known = catalogue->find_collection(collection);
        if (known == nullptr || !known->has_keys) {
            if (std::ranges::count(headers.without_keys, collection) == 0)
                headers.without_keys.push_back(collection);
            return nullptr;
        }
        std::set<std::string> tags;
        for (const net::cluster::GroupId each : known->shards)
            tags.insert(catalogue->shards.at(each).key);
        tags.erase("");
        for (const auto& [tag, phase] : known->inactive_keys) tags.erase(tag);
        auto keys = std::make_shared<const request::ShardKeys>(
            request::ShardKeys{{tags.begin(), tags.end()}, true});
        if (guesses && headers.guessed_keys.empty()) headers.guessed_index = catalogue->index;
        if (guesses) headers.guessed_keys.emplace_back(collection, keys);
        return keys;
    }

    bool has_guessed_right(call::ClusterHeaders& headers) override {
        headers.guesses_keys = false;
        const auto guessed = std::exchange(headers.guessed_keys, {});
        if (guessed.empty()) return true;
        if (!confirm(headers).ok()) return false;
        return host_.view()->catalogue->index == headers.guessed_index ||
               std::ranges::all_of(guessed, [&](const auto& each) {
                   const request::ShardKeysPtr now = shard_keys(each.first, headers);
                   return now != nullptr && now->tags == each.second->tags;
               });
    }

    Result<rest::KeyState> key_state(const std::string& collection,
                                     const std::string& tag) override {
        // Most writes with a fallback get here, after shard_keys() has confirmed the catalogue.
        const rest::KeyState known = state_in(*host_.view()->catalogue, collection, tag);
        if (known == rest::KeyState::active || known == rest::KeyState::missing) return known;
        GRAPE_ASSIGN(const auto latest, host_.latest_catalogue(kUnavailableMs));
        return state_in(*latest, collection, tag);
    }

    Status change_key_state(const std::string& collection, const std::string& tag,
                            rest::KeyState from, rest::KeyState to) override {
        const net::cluster::AdvanceKey step = {collection, tag, static_cast<KeyPhase>(from),
                                               static_cast<KeyPhase>(to)};
        return host_.change_catalogue(step, kUnavailableMs).status;
    }

    Status check_ready() const override {
        GRAPE_TRY(host_.check_running());
        GRAPE_TRY(host_.check_not_sought());
        const std::shared_ptr<const net::cluster::View> view = host_.view();
        if (!view->catalogue->nodes.contains(view->self))
            return Status::make_busy("this node was removed from its cluster");
        if (!view->reaches_majority(net::cluster::kMetadataGroup))
            return Status::make_busy("this node does not reach a majority of the voters");
        return view->has_caught_up ? Status() : Status::make_busy("some shards are not ready");
    }

    std::optional<rest::HttpReply> run_route(const rest::Match& match,
                                             std::string_view body) override {
        return run_cluster_route(host_, match, body);
    }

    Status copy_out(const std::optional<std::string>& collection, std::optional<uint64_t> shard_id,
                    const UseDatabase& use) override {
        return net::cluster::gateway::copy_out(host_, collection, shard_id, use);
    }

    Status copy_in(const std::string& collection, std::optional<uint64_t> shard_id,
                   engine::IfExists if_exists, const UseDatabase& fill) override {
        if (shard_id)
            return net::cluster::gateway::restore_shard(host_, collection, *shard_id, fill);
        return net::cluster::gateway::restore_collection(host_, defaults_, collection, if_exists,
                                                         fill);
    }

    Status check_disk() override { return host_.shards().check_disk(); }

    std::string metrics() const override { return cluster_metrics(host_); }
    std::optional<engine::archive::Progress> archive() const override { return keeper_.progress(); }
    engine::Health health() const override { return node_health(host_, archive()); }
    Status stop() override {
        Status stopped = janitor_.stop();
        keeper_.stop();
        return stopped;
    }

  private:
    struct KnownTexts {
        request::Bm25Texts texts;
        uint64_t until_us = 0;
    };

    Result<Consistency> begin(const request::Request& request, call::ClusterHeaders& headers) {
        if (host_.has_failed()) return host_.check_running();
        if (!headers.is_monitoring) GRAPE_TRY(host_.check_not_sought());
        GRAPE_TRY(headers.unconfirmed);
        GRAPE_ASSIGN(Consistency consistency, consistency_of(headers));
        consistency.arrival = arrival_of(headers);
        consistency.is_local = headers.is_monitoring;
        consistency.without_keys = headers.without_keys;
        consistency.client = {engine::is_read(request) ? headers.cancelled : nullptr, headers.span};
        return consistency;
    }

    uint64_t arrival_of(call::ClusterHeaders& headers) {
        if (headers.arrival == 0) headers.arrival = host_.mark();
        return headers.arrival;
    }

    // Waits for the changes of the catalogue from before the request, if the client wants them.
    Status confirm(call::ClusterHeaders& headers) {
        if (headers.unconfirmed.ok() && is_linearizable(headers) &&
            !host_.is_current(arrival_of(headers)))
            headers.unconfirmed = host_.latest_catalogue(kUnavailableMs).status();
        return headers.unconfirmed;
    }

    Host host_;
    net::cluster::gateway::ArchiveKeeper keeper_{host_};
    net::cluster::gateway::Janitor janitor_{host_};
    const net::cluster::gateway::Defaults defaults_;
    base::Mutex mutex_;
    // By the first shard of the collection, and the name of the vector.
    std::map<std::pair<net::cluster::GroupId, std::string>, KnownTexts> known_texts_
        GRAPE_GUARDED_BY(mutex_);
};

}  // namespace

Result<std::unique_ptr<call::Cluster>> open(const settings::Settings& settings,
                                            const settings::Program& program,
                                            const report::Log& log, trace::Exporter* exporter) {
    if (settings.bootstrap.empty() && settings.join.empty() &&
        !Host::is_node_directory(settings.storage_path)) {
        if (settings.cluster_token.empty()) return std::unique_ptr<call::Cluster>();
        // A node that has lost its directory must not serve an empty database.
        return Status::make_invalid(
            "cluster.token: is set, but this is not the directory of a node; use --join or "
            "--bootstrap");
    }
    if (settings.cluster_token.size() < kTokenBytesMin) {
        return Status::make_invalid(
            "cluster.token: a node needs the secret of its cluster, with at least ", kTokenBytesMin,
            " characters; set GRAPE__CLUSTER__TOKEN");
    }
    if (!settings.alternative_token.empty() && settings.alternative_token.size() < kTokenBytesMin) {
        return Status::make_invalid("cluster.alt_token: needs at least ", kTokenBytesMin,
                                    " characters");
    }
    net::cluster::host::Options options = options_of(settings, program, log);
    options.exporter = exporter;
    for (std::string_view rest = settings.lost_nodes; !rest.empty();) {
        uint64_t id = 0;
        if (!read_number(base::take_until(',', rest), id) || id == 0)
            return Status::make_invalid("cluster.lost_nodes: expected ids of nodes, such as 2,3");
        options.lost_nodes.insert(id);
    }
    if (program.owns_process) watch_allocations();
    auto node = std::make_unique<ClusterNode>(settings, std::move(options));
    GRAPE_TRY(node->start());
    log.write(base::LogLevel::info, "node started",
              {{"node", static_cast<int64_t>(node->host().view()->self)},
               {"port", int64_t{node->host().port()}}});
    return std::unique_ptr<call::Cluster>(std::move(node));
}

}  // namespace grape::net::server::cluster
