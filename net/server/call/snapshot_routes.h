// Answers the routes that create, list, delete and restore snapshots. Thread-safe.
#pragma once

#include "core/rest/routes.h"
#include "net/server/call/services.h"
#include "net/server/snapshots/form.h"

namespace grape::net::server::call {

// Whether run_snapshot_route() answers the route.
bool is_snapshot_route(const rest::Match& match);
// Whether it is one of these that can run after its response, with wait=false.
bool changes_snapshots(const rest::Match& match);
// Applies `allow_snapshots` of strict mode. It takes any route, and may block.
base::Status check_snapshots_allowed(const Services& services, const access::Rights& rights,
                                     const rest::Match& match);
// A restore ends if `cancelled` is set; it may be null. Of restores with the same `key`, only one
// is applied.
rest::HttpReply run_snapshot_route(Services& services, const rest::Match& match,
                                   std::string_view body, const std::atomic<bool>* cancelled,
                                   std::string_view key = {});
// Restores the snapshot in the form that `read` returns.
rest::HttpReply recover_from_upload(Services& services, const rest::Match& match,
                                    std::string_view content_type, const snapshots::ReadBody& read,
                                    const std::atomic<bool>* cancelled);
// Opens the snapshot that a route downloads. It may be made for this call, and is then not kept.
base::Result<base::File> open_snapshot(Services& services, const rest::Match& match);
// Restores the snapshots of the setting storage.restore.
base::Status restore_at_start(Services& services);
// Returns the directory of the database or node. A new one is no more open than those snapshots.
base::Path storage_directory(const settings::Settings& settings);

}  // namespace grape::net::server::call
