// Rewrites payload files without their dead entries, and joins small ones.
//
// Threads: the caller holds Background::work_mutex(), so nothing else changes the list of files.
// The functions that choose files depend only on their arguments.
#pragma once

#include "core/engine/payloads/new_payload_file.h"

namespace grape::engine::payloads {

// Neighbours in PayloadState::parts().
struct FileRun {
    size_t first = 0, count = 0;
};

std::optional<size_t> find_uncounted(const snapshot::PayloadState& payloads);
// Returns a file of which over a quarter is dead, or else files to join. Leaves damaged ones out.
std::optional<FileRun> choose_rewrite(const snapshot::Sizes& sizes,
                                      const snapshot::PayloadState& payloads);

base::Result<uint32_t> count_dead(const storage::payloads::PayloadFile& file,
                                  const snapshot::RowTable& rows);

// These mark a file as damaged if it cannot be read, and then return Code::corrupt.
// Counts the dead entries of a file, and returns their number.
base::Result<uint32_t> count_dead(commit::CommitQueue& commit_queue, const CurrentShard& shard,
                                  size_t part);
base::Status rewrite_files(snapshot::Services& services, commit::CommitQueue& commit_queue,
                           const CurrentShard& shard, FileRun run, index::StopToken stop);

}  // namespace grape::engine::payloads
