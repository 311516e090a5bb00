#include "core/engine/strict/machine_usage.h"

#include <fcntl.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>

#include "core/base/file.h"
#include "core/base/system/machine.h"

namespace grape::engine::strict {

using base::Result;
using base::Status;

namespace {

// Mapped files do not count, because the system can drop their pages. In a container, the limit of
// its control group replaces the memory of the machine.
Result<uint64_t> used_memory_percent() {
    uint64_t pages = 0;
    uint64_t resident = 0;
    uint64_t mapped = 0;
    if (!(std::ifstream("/proc/self/statm") >> pages >> resident >> mapped))
        return Status::make_unsupported(
            "max_resident_memory_percent: cannot read /proc/self/statm");
    const auto page_bytes = static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
    return (resident - std::min(resident, mapped)) * page_bytes * 100 /
           std::max<uint64_t>(base::system::usable_machine().memory_bytes, 1);
}

Result<uint64_t> used_disk_percent(const base::Path& directory) {
    struct statvfs disk = {};
    const int descriptor = base::open_descriptor(directory, O_RDONLY | O_DIRECTORY);
    const int error = descriptor >= 0 && ::fstatvfs(descriptor, &disk) == 0 ? 0 : errno;
    if (descriptor >= 0) ::close(descriptor);
    if (error != 0) return base::errno_status(error, "stat", "the directory of the database");
    return uint64_t{disk.f_blocks - disk.f_bavail} * 100 / std::max<uint64_t>(disk.f_blocks, 1);
}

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
