// Reads a vector log file up to its committed length, and skips damaged parts.
//
// Thread-safe: each scan has its own file descriptor and buffer.
#pragma once

#include <string>

#include "core/base/file.h"
#include "core/base/result.h"
#include "storage/blobs/far_files.h"
#include "storage/vector_log.h"
#include "storage/vlog/log_format.h"

namespace grape::storage::vlog {

// Implements VectorLog::scan() for the file at `path`. Calls `scan.damage` for each damaged part,
// or if the file is missing, and continues. Returns an error if the file exists but cannot be
// opened, if a frame does not fit into memory, or if a callback returns an error.
base::Status scan_log_file(const base::Path& path, const LogName& name,
                           const LogPosition& committed, const LogScan& scan,
                           base::FileFaults* faults);
// The same for an open file.
base::Status scan_log(blobs::AnyFile file, const LogName& name, const LogPosition& committed,
                      const LogScan& scan);

}  // namespace grape::storage::vlog
