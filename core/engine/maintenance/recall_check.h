// Runs the checks of real searches that are due (core/query/watch/recall_watch.h), and warns if
// their recall misses its aim.
// Threads: one call per database at a time.
#pragma once

#include <functional>

#include "core/engine/snapshot/services.h"

namespace grape::engine::maintenance {

// Returns Code::cancelled if `stop` returns true.
base::Status check_recall(const snapshot::Services& services, uint32_t collection,
                          const std::function<bool()>& stop);

}  // namespace grape::engine::maintenance
