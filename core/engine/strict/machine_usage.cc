#include "core/engine/strict/machine_usage.h"

#include <algorithm>

#include "core/base/file.h"
#include "core/base/system/machine.h"

namespace grape::engine::strict {

using base::Result;
using base::Status;

// Mapped files do not count, because the system can drop their pages. In a container, the limit of
// its control group replaces the memory of the machine.
Result<uint64_t> used_memory_percent() {
    const std::optional<uint64_t> used = base::system::resident_bytes();
    if (!used) {
        return Status::make_unsupported(
            "max_resident_memory_percent: the system does not tell how much memory is in use");
    }
    return *used * 100 / std::max<uint64_t>(base::system::usable_machine().memory_bytes, 1);
}

Result<uint64_t> used_disk_percent(const base::Path& directory) {
    base::system::DiskSpace disk;
    if (const int error = base::system::read_disk_space(directory.name(), disk))
        return base::errno_status(error, "stat", "the directory of the database");
    return (disk.total_bytes - disk.free_bytes) * 100 / std::max<uint64_t>(disk.total_bytes, 1);
}

namespace {

Status check_percent(std::string_view setting, const Result<uint64_t>& used, uint64_t max) {
    if (!used.ok() || *used < max) return used.status();
    return Status::make_limit(setting, ": ", *used,
                              "% are in use, and strict mode refuses new data from ", max, "%");
}

}  // namespace

Status check_machine_usage(const snapshot::Services& services, const request::StrictMode& mode) {
    constexpr uint64_t kNoLimit = request::StrictMode::kNoLimit;
    if (mode.max_resident_memory_percent != kNoLimit) {
        GRAPE_TRY(check_percent("max_resident_memory_percent", used_memory_percent(),
                                mode.max_resident_memory_percent));
    }
    if (mode.max_disk_usage_percent == kNoLimit || services.is_in_memory) return {};
    return check_percent("max_disk_usage_percent", used_disk_percent(services.directory),
                         mode.max_disk_usage_percent);
}

}  // namespace grape::engine::strict
