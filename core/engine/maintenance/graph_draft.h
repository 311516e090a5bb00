// Drafts let a build continue after a restart. The draft of a graph has the nodes that were linked
// when it was written. The next build extends it like an old graph, but searches do not use it.
// Thread-safe: no shared state.
#pragma once

#include "core/engine/maintenance/index_marks.h"

namespace grape::engine::maintenance {

// Only version 0.4 has written drafts for tenants.
enum class DraftKind : uint8_t { graph, partitions, tenants };
DraftKind kind_of_draft(const storage::SegmentRecord& draft);

// Whether a build of a graph writes a draft now. It has linked `linked` nodes, of which the last
// draft or graph has `saved`. `ends`: the build has to stop. The drafts of a build from scratch are
// together at most three times as large as one of the whole graph.
bool is_draft_due(const snapshot::Sizes& sizes, uint64_t saved, uint64_t linked, bool ends);

// Return nothing if the vector has no draft of this kind, or if it is damaged.
base::Result<std::optional<snapshot::GraphState>> open_graph_draft(snapshot::Services& services,
                                                                   const CurrentVector& vector);
std::shared_ptr<const index::partition::PartitionIndex> open_partition_draft(
    snapshot::Services& services, const CurrentVector& vector);

}  // namespace grape::engine::maintenance
