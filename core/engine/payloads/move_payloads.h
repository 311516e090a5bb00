// Moves payloads from the store to payload files (docs/design/0028-payload-files.md).
//
// Threads: the caller holds Background::work_mutex(). So garbage collection cannot delete a key of
// `points` between its reading and its rewriting, which would bring a deleted point back.
#pragma once

#include "core/engine/commit/commit_queue.h"

namespace grape::engine::payloads {

// Whether a pass is unfinished, or at least `bytes_min` bytes wait for the next one.
bool has_payloads_to_move(const snapshot::PayloadState& payloads, uint64_t bytes_min);
// The least amount that is worth a pass in the background. A pass looks at all rows after the first
// waiting one, so this grows with their number.
uint64_t bytes_for_a_pass(const snapshot::Sizes& sizes, const snapshot::ShardState& shard,
                          bool is_idle);

// Continues the shard's pass for one file, or begins a new pass. Payloads that cannot be read stay
// where they are. Returns Code::not_found if the collection was deleted meanwhile.
base::Status move_payloads(snapshot::Services& services, commit::CommitQueue& commit_queue,
                           uint32_t collection, index::StopToken stop);

}  // namespace grape::engine::payloads
