// Checks logs and manifest before LevelDB opens a store. Removes torn tails (see frame_reader.h),
// and refuses a store that has lost a file or the end of one.
//
// Rules:
//  1. The manifest named by CURRENT is at least as long as CURRENT says.
//  2. No log is missing. CURRENT names the first log that is needed, and the seal at the end of a
//     log names the next one, if any. All logs named in this way exist and have a valid header.
//  3. A log without a seal has lost its end. This is accepted as an interrupted write only if the
//     store was not closed cleanly and no later log has data, because a log is sealed before the
//     next one gets its first frame.
//  4. No other log with data is replayed. It is obsolete, or from another state, such as the one
//     that a backup was copied over. Only LevelDB knows which, so opening fails when it reads one.
//  5. No file is changed until rules 1 to 3 have been checked for all files.
//
// Not thread-safe: call this before any other use of the store.
#pragma once

#include "core/base/result.h"
#include "storage/env/env_context.h"

namespace grape::storage::env {

// Returns the number of bytes removed from torn tails, or Code::corrupt if a file is damaged or
// missing. With `must_exist`, an empty directory is damage; otherwise it is a store that has not
// been created yet.
base::Result<uint64_t> recover_append_files(EnvContext& context, bool must_exist);

// The error for rule 4.
base::Status stray_file(const std::string& path);

}  // namespace grape::storage::env
