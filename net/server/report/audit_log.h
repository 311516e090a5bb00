// AuditLog: a line of JSON for each request that needs a key, in one file per day. The lines are
// not synced, so a power failure can lose the last ones. Thread-safe.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/file.h"
#include "core/base/mutex.h"
#include "net/server/report/log.h"

namespace grape::net::server::report {

class AuditLog {
  public:
    AuditLog(const settings::Settings& settings, const Log& log);
    // Checks that the file of today can be written.
    base::Status open();
    // Adds the time. A failure is reported in the other log, once until a write succeeds again.
    void write(Fields fields);
    // The same for a client that is not authenticated. Such lines are limited, so that strangers
    // cannot fill the disk. The next one that is written has the number of the others in `omitted`.
    void write_stranger(Fields fields);
    // Returns the size of the files in its directory.
    base::Result<uint64_t> size_bytes() const;

  private:
    base::Status use_file_of(std::string_view now) GRAPE_REQUIRES(mutex_);
    base::Status delete_old_files() const;
    base::Status append(std::string_view now, std::string_view line) GRAPE_REQUIRES(mutex_);

    const std::string directory_, database_;
    const uint64_t files_max_;
    const Log& log_;
    base::Mutex mutex_;
    base::File file_ GRAPE_GUARDED_BY(mutex_);
    bool is_failing_ GRAPE_GUARDED_BY(mutex_) = false;
    uint64_t minute_ GRAPE_GUARDED_BY(mutex_) = 0;
    uint64_t strangers_in_minute_ GRAPE_GUARDED_BY(mutex_) = 0;
    int64_t omitted_ GRAPE_GUARDED_BY(mutex_) = 0;
};

}  // namespace grape::net::server::report
