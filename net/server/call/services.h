// Services: what all calls of a server share. Thread-safe: each member is, and `database`,
// `cluster`, `provider`, `exporter` and `dashboard` are set before the first call arrives.
#pragma once

#include <memory>

#include "capi/remote/protocol.h"
#include "core/base/clock.h"
#include "core/engine/database.h"
#include "net/server/access/keys.h"
#include "net/server/call/cluster.h"
#include "net/server/call/feeds.h"
#include "net/server/call/leases.h"
#include "net/server/call/local_models.h"
#include "net/server/call/provider.h"
#include "net/server/call/quotas.h"
#include "net/server/call/revocations.h"
#include "net/server/call/shares.h"
#include "net/server/call/short_reads.h"
#include "net/server/call/workers.h"
#include "net/server/dashboard/files.h"
#include "net/server/http/exchange.h"
#include "net/server/report/audit_log.h"
#include "net/server/report/collection_costs.h"
#include "net/server/report/statistics.h"
#include "net/server/snapshots/store.h"
#include "net/transport/limits.h"

namespace grape::net::server::call {

struct Services {
    Services(const settings::Settings& given, settings::Program host)
        : settings(given), program(std::move(host)) {}

    const settings::Settings settings;
    const settings::Program program;
    const uint64_t started_wall_ms = base::Clock::system().wall_ms();
    const report::Log log{settings, program};
    std::unique_ptr<trace::Exporter> exporter;  // null without traces
    report::AuditLog audit_log{settings, log};
    report::Statistics statistics;
    report::CollectionCosts costs;
    access::Keys keys{settings};
    Shares shares{settings.buffered_max_mb << 20};
    // In a cluster, this one is empty and only limits the memory of requests.
    std::unique_ptr<engine::Database> database;
    std::unique_ptr<Cluster> cluster;    // null without cluster mode
    std::unique_ptr<Provider> provider;  // null without one
    LocalModels local_models{settings};
    // The requests that wait for these two, and their memory. That is limited to what 40 running
    // writes of the largest size reserve.
    base::MemoryBudget provider_reads{Workers::provider_waits_max};
    base::MemoryBudget provider_writes{Workers::provider_waits_max};
    base::MemoryBudget provider_read_bytes{80 * settings.request_bytes_max()};
    base::MemoryBudget provider_write_bytes{80 * settings.request_bytes_max()};
    // A node of a cluster ends if snapshots leave no room for its log.
    snapshots::Store snapshots{snapshots::Folder(settings), snapshots::make_shelf(settings),
                               settings.memory_max_mb << 20, settings.encryption_key,
                               settings.cluster_token.empty() ? 0 : 512u << 20};
    Quotas quotas{settings};
    dashboard::Files dashboard;
    transport::Limits limits;
    http::Site site;
    std::atomic<uint64_t> calls = 0;                // numbers the request ids
    std::atomic<uint64_t> lacks_room_until_us = 0;  // a minute after the last status 507
    std::atomic<bool> is_stopping = false;
    ShortReads short_reads;
    Feeds feeds;
    Leases leases{feeds, capi::remote::kLeaseMs};
    Revocations revocations{[this](const request::Request& condition) {
        ClusterHeaders linearizable;
        return cluster != nullptr ? cluster->execute(condition, linearizable)
                                  : database->execute(condition);
    }};
    Workers workers{static_cast<uint32_t>(settings.workers_max)};
};

}  // namespace grape::net::server::call
