// Compaction: writes a shard's in-memory segments, and files that are worth rewriting, into one new
// vector file and one new row file. With in-memory segments only, it is called a flush.
//
// 1. Seal, in the commit queue: close the in-memory segments and keep the state of the shard.
// 2. Write, without a lock (compaction_files.h): the current vectors of the sealed state, with one
//    section per named vector, and its rows with the new locations.
// 3. Register, in the commit queue, as one batch: add the new records and remove the old ones. Rows
//    that changed since the seal keep their new values, and the copies of their old vectors are
//    marked as deleted. If a vector was created or deleted since the seal, start again. Indexes can
//    be replaced until this step, so it also copies their marks.
// 4. Delete the keys in `pending` that the new file replaces.
//
// Invariant: every compaction includes all in-memory segments, so that row files never refer to one
// (docs/design/0004).
//
// Threads: one compaction per database at a time; the caller holds Background::work_mutex().
#pragma once

#include "core/engine/commit/commit_queue.h"
#include "core/engine/maintenance/compaction_files.h"

namespace grape::engine::maintenance {

// Returns the number of vectors in the new file. It is not an error if the collection was deleted
// meanwhile.
base::Result<uint64_t> run_compaction(snapshot::Services& services,
                                      commit::CommitQueue& commit_queue,
                                      const CompactionPlan& plan);

}  // namespace grape::engine::maintenance
