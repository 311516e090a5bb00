#include "net/server/server.h"

#include <sys/resource.h>

#include <algorithm>
#include <utility>

#include "capi/operation_of.h"
#include "core/base/system/machine.h"
#include "net/server/call/provider.h"
#include "net/server/call/snapshot_routes.h"
#include "net/server/cluster/open.h"
#include "net/server/grpc/calls.h"
#include "net/server/http/protocols.h"
#include "net/server/old_secrets.h"
#include "net/server/otlp.h"
#include "net/server/rest_call.h"
#include "net/server/snapshots/scratch.h"
#include "net/server/url_call.h"

namespace grape::net::server {

using base::LogLevel;
using base::Status;
using transport::Listener;

namespace {

void raise_limit_of_files() {
    rlimit files = {};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return;
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
}

// Half of the limit of open files is left to the database, because a file that it cannot open may
// stop all writes.
uint64_t possible_connections() {
    rlimit files = {};
    ::getrlimit(RLIMIT_NOFILE, &files);
    return files.rlim_cur / 2;
}

Status open_services(call::Services& services) {
    const settings::Settings& settings = services.settings;
    snapshots::Scratch::delete_leftovers(settings.snapshots_path);
    GRAPE_TRY(services.quotas.load());
    services.site.buffers.received.set_bytes_max(settings.buffered_max_mb << 20);
    services.site.ownership_us = settings.idle_timeout_s * 1'000'000;
    services.site.handler = [&services](const http::Head& head, const auto& exchange) {
        const bool is_grpc = services.settings.enable_grpc && grpc::is_grpc(head);
        (is_grpc             ? grpc::start_call
         : is_url_call(head) ? start_url_call
                             : start_rest_call)(services, head, exchange);
    };
    return settings.enable_audit ? services.audit_log.open() : Status();
}

}  // namespace

Server::~Server() {
    services_.is_stopping = true;
    services_.feeds.close();
    if (loop_ != nullptr) loop_->shut_down(0);
    if (loop_ != nullptr) loop_->join();
    // Before the loops are destroyed, because these threads wake them.
    services_.revocations.close();
    services_.workers.close();
}

Status Server::start() {
    const settings::Settings& settings = services_.settings;
    GRAPE_ASSIGN(services_.provider, call::Provider::make(settings));
    if (services_.program.owns_process) raise_limit_of_files();
    services_.limits.connections_max = std::min(settings.connections_max, possible_connections());
    // Without keys, there is only one client, so a new connection cannot have a better claim.
    if (settings.has_key())
        services_.limits.strangers_min =
            std::clamp<uint64_t>(services_.limits.connections_max / 16, 1, 256);
    services_.limits.idle_timeout_ms = settings.idle_timeout_s * 1000;
    services_.limits.client_timeout_ms = settings.client_timeout_s * 1000;
    GRAPE_TRY(load_certificates(settings));
    if (settings.enable_dashboard) GRAPE_TRY(services_.dashboard.load(settings.dashboard_path));
    Listeners listeners(settings.enable_grpc ? 2 : 1);
    for (size_t i = 0; i < listeners.size(); ++i) {
        const auto port = static_cast<uint16_t>(i == 0 ? settings.http_port : settings.grpc_port);
        GRAPE_ASSIGN(listeners[i], Listener::open(settings.host, port));
    }
    GRAPE_ASSIGN(services_.exporter, make_exporter(settings, services_.log));
    GRAPE_TRY(mark_real_token(settings));
    GRAPE_ASSIGN(services_.cluster, cluster::open(settings, services_.program, services_.log,
                                                  services_.exporter.get()));
    GRAPE_TRY(open_database());
    GRAPE_TRY(open_services(services_));
    GRAPE_TRY(call::restore_at_start(services_));
    GRAPE_TRY(start_loops(listeners));
    announce(listeners);
    return {};
}

Status Server::open_database() {
    const settings::Settings& settings = services_.settings;
    engine::OpenOptions options;
    if (services_.cluster == nullptr) options.path = call::storage_directory(settings);
    options.shared = services_.cluster == nullptr && settings.shares &&
                     !engine::names_archive(settings.storage_path);
    if (services_.cluster == nullptr) options.archive = settings.archive;
    if (services_.cluster == nullptr) options.key = settings.encryption_key;
    options.has_remote_callers = true;
    options.memory_bytes_max = settings.memory_max_mb << 20;
    options.logger = [&log = services_.log](LogLevel level, std::string_view message) {
        log.write(level, "database", {{"message", message}});
    };
    GRAPE_ASSIGN(services_.database, engine::Database::open(options));
    if (!options.shared) return {};
    sharing_ = std::make_unique<capi::shared::Server>(*services_.database, capi::make_operation);
    const Status started = sharing_->start(options.path);
    if (started.code() != base::Code::unsupported) return started;
    services_.log.write(LogLevel::warning, "the database is not shared",
                        {{"error", started.message()}});
    sharing_.reset();
    services_.database.reset();
    options.shared = false;  // the lock tells other processes
    GRAPE_ASSIGN(services_.database, engine::Database::open(options));
    return {};
}

Status Server::reload(const settings::Settings& settings) {
    if (settings.has_key() != services_.settings.has_key()) {
        return Status::make_invalid(
            "setting the first key or removing the last requires a restart");
    }
    GRAPE_TRY(load_certificates(settings));
    services_.keys.replace(settings);
    return {};
}

Status Server::renew_certificates() {
    return load_certificates(loaded_);
}

Status Server::stop() {
    services_.is_stopping = true;
    services_.feeds.close();  // first, because these streams never end by themselves
    if (loop_ != nullptr) loop_->shut_down(services_.settings.shutdown_timeout_s * 1000);
    if (loop_ != nullptr) loop_->join();
    services_.snapshots.stop();
    const Status left = services_.cluster != nullptr ? services_.cluster->stop() : Status();
    services_.revocations.close();
    services_.workers.close();
    GRAPE_TRY(left);
    if (sharing_ != nullptr) {
        sharing_->refuse_clients();
        services_.database->stop_reads();
        sharing_->stop();
    }
    return services_.database->close();
}

Status Server::load_certificates(const settings::Settings& settings) {
    if (!services_.settings.enable_tls) return {};
    GRAPE_TRY(tls_.load({settings.tls_certificate, settings.tls_key,
                         settings.verify_client_certificate ? settings.tls_authorities : ""}));
    loaded_ = settings;
    return {};
}

Status Server::start_loops(const Listeners& listeners) {
    const auto make_protocol = [this](transport::Peer peer) {
        std::unique_ptr<transport::Protocol> plain =
            http::make_http(services_.site, std::move(peer));
        return services_.settings.enable_tls ? tls_.wrap(std::move(plain)) : std::move(plain);
    };
    // A loop takes about five descriptors.
    const uint64_t loops =
        std::clamp<uint64_t>(possible_connections() / 64, 1, base::system::usable_machine().cores);
    GRAPE_ASSIGN(loop_, transport::Loop::start(listeners, make_protocol, services_.limits,
                                               static_cast<uint32_t>(loops)));
    return {};
}

void Server::announce(const Listeners& listeners) {
    const settings::Settings& settings = services_.settings;
    if (!listeners[0]->is_loopback() && !settings.has_key() &&
        !settings.verify_client_certificate) {
        services_.log.write(LogLevel::warning, "no key is set: every client has full access");
    } else if (!listeners[0]->is_loopback() && !settings.enable_tls) {
        services_.log.write(LogLevel::warning, "TLS is off: keys are sent without encryption");
    }
    url_ = base::cat(settings.enable_tls ? "https://" : "http://", listeners[0]->address());
    const std::string grpc = listeners.size() > 1 ? listeners[1]->address() : "";
    const std::string page = settings.enable_dashboard ? url_ + "/dashboard" : "";
    services_.log.write(
        LogLevel::info, "listening",
        {{"rest", url_}, {"grpc", grpc}, {"dashboard", page}, {"database", settings.storage_path}});
}

}  // namespace grape::net::server
