// Decides whether a shard needs a flush or a compaction, and of which files. Thread-safe: the
// result depends only on the given state of the shard.
#pragma once

#include "core/engine/maintenance/compaction_files.h"

namespace grape::engine::maintenance {

// Whether the shard needs a flush: it has many unflushed vectors or changed rows, or a payload
// index lacks older points. With `force`, `small_shard_bytes` of vectors or rows are enough, or any
// vectors in the vector log.
bool wants_flush(const snapshot::Sizes& sizes, const snapshot::ShardState& state, bool force);

// Chooses vector files that are worth a compaction, all of the same named vector: one file with
// many deleted entries or with vectors to round, or several files that are small or too many. The
// plan is empty if there are none.
CompactionPlan compaction_plan(const snapshot::Sizes& sizes, const snapshot::Collection& collection,
                               const snapshot::ShardState& state);

// Returns the compactions that remove all deleted and replaced data from the vector files, row
// files and payload indexes of the shard. With `joins_fields`, they also merge the segments of
// payload indexes.
std::vector<CompactionPlan> plans_for_deleted_data(uint32_t collection,
                                                   const snapshot::ShardState& state,
                                                   bool joins_fields);

// Whether over a quarter of the entries in the files of a payload index would be outdated after
// `added` more.
bool has_many_outdated_entries(const snapshot::Sizes& sizes, const snapshot::ShardState& state,
                               const snapshot::FieldSegments& field, uint64_t added = 0);

}  // namespace grape::engine::maintenance
