// The part of verify() for graphs: checks that their files are intact, and that the snapshot marks
// the right vectors as indexed and the right nodes as deleted. Thread-safe: only reads the pinned
// snapshot.
#pragma once

#include "core/engine/snapshot/shard_state.h"
#include "core/reply/replies.h"

namespace grape::engine::verify {

// Verifies the graph, if there is one, and counts its file and pages in `out`. Returns the first
// error.
base::Status verify_graph(const snapshot::VectorSegments& segments, uint32_t rows_high,
                          reply::VerifyReply& out);
// The same for the partitions: each marked vector must have one entry.
base::Status verify_partitions(const snapshot::VectorSegments& segments, uint32_t rows_high,
                               reply::VerifyReply& out);
base::Status verify_lists(const snapshot::VectorSegments& segments, reply::VerifyReply& out);

}  // namespace grape::engine::verify
