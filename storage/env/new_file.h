// Creates a file in the store directory and makes its name durable. An existing file with that name
// is unlinked, not overwritten, because a backup may have a hard link to it. If `head` is given, it
// is written to the start of the file and synced. The latch records any failure.
//
// Thread-safe.
#pragma once

#include "core/base/path.h"
#include "storage/env/env_context.h"

namespace grape::storage::env {

inline base::Result<base::File> create_file(EnvContext& context, const base::Path& path,
                                            base::Bytes head = {}) {
    GRAPE_TRY(context.latch.status());
    GRAPE_TRY(context.latch.keep(base::remove_file(path, context.faults)));
    base::Result<base::File> file =
        base::File::open(path, base::File::Mode::create, context.faults);
    GRAPE_TRY(context.latch.keep(file.status()));
    if (!head.empty()) {
        GRAPE_TRY(context.latch.keep(file->write_at(0, head)));
        GRAPE_TRY(context.latch.keep(file->sync()));
    }
    GRAPE_TRY(context.latch.keep(base::sync_directory(context.directory, context.faults)));
    return file;
}

}  // namespace grape::storage::env
