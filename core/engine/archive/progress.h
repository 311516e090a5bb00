// How far an archive is behind its database, or a reader behind its archive. A plain value.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/status.h"

namespace grape::engine::archive {

struct Progress {
    std::string address;
    std::string option;  // of a writer: the address with its lasting parameters
    bool writes = false;
    uint64_t commit = 0;  // the last one that has arrived
    // The age of the oldest change that waits. For a follower: the time since it was up to date.
    uint64_t lag_ms = 0, usual_lag_ms = 0;
    uint64_t sent_bytes = 0;
    uint64_t far_bytes = 0;  // of the files that have left the disk
    base::Status failure;    // of the last attempt
    bool is_refused = false;
    base::Status trouble;          // damage, or a failure to delete or to check objects
    bool has_lost_newest = false;  // no moment with the newest commit can be restored
    bool is_dormant = false;       // it will be contacted at the first write
    bool is_unused = false;        // the database refuses writes, because it lacks the address

    const base::Status& problem() const { return failure.ok() ? trouble : failure; }
    // Whether the writer cannot continue this archive, even if the store works.
    bool is_over() const { return is_refused || failure.detail() == base::Detail::database; }
};

}  // namespace grape::engine::archive
