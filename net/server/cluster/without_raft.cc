// open() for builds without libraft.
#include "net/server/cluster/open.h"

namespace grape::net::server::cluster {

base::Result<std::unique_ptr<call::Cluster>> open(const settings::Settings& settings,
                                                  const settings::Program&, const report::Log&,
                                                  trace::Exporter*) {
    if (settings.bootstrap.empty() && settings.join.empty())
        return std::unique_ptr<call::Cluster>();
    return base::Status::make_unsupported(
        "this server was built without cluster mode, which needs libraft 0.22.1");
}

}  // namespace grape::net::server::cluster
