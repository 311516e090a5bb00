// Runs the request `optimize` and shows its progress, for `grape import`. Not thread-safe.
#pragma once

#include "tools/grape/requests/session.h"

namespace grape::cli::commands {

// Compacts the files of a collection and indexes all its vectors. An empty name means all
// collections. The process can be killed at any time; finished graphs are kept. Does nothing in a
// cluster, which builds its indexes by itself.
void optimize(requests::Session& session, const std::string& collection, bool shown);

}  // namespace grape::cli::commands
