// The checks of strict mode that concern the memory of the process and the disk of the database.
// Thread-safe: no shared state.
#pragma once

#include "core/engine/snapshot/services.h"
#include "core/request/strict_mode.h"

namespace grape::engine::strict {

base::Result<uint64_t> used_memory_percent();
base::Result<uint64_t> used_disk_percent(const base::Path& directory);

// Returns Code::limit if `max_resident_memory_percent` or `max_disk_usage_percent` is reached.
base::Status check_machine_usage(const snapshot::Services& services,
                                 const request::StrictMode& mode);

}  // namespace grape::engine::strict
