// Starts the cluster mode of the server. node.cc implements this, or without_raft.cc in builds
// without libraft. Not thread-safe: one thread calls it.
#pragma once

#include <memory>

#include "net/server/call/cluster.h"
#include "net/server/report/log.h"

namespace grape::net::server::cluster {

// Returns null if the settings do not ask for a cluster and the directory is not that of a node. At
// its first start, a node waits here for the others. The arguments must outlive the result.
// `exporter` is null without traces.
base::Result<std::unique_ptr<call::Cluster>> open(const settings::Settings& settings,
                                                  const settings::Program& program,
                                                  const report::Log& log,
                                                  trace::Exporter* exporter);

}  // namespace grape::net::server::cluster
