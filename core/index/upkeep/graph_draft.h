// Drafts let a build continue after a restart. The draft of a graph has the nodes that were linked
// when it was written. The next build extends it like an old graph, but searches do not use it.
// Thread-safe: no shared state.
#pragma once

#include "core/index/dense/parts.h"
#include "core/index/upkeep/upkeep.h"

namespace grape::index::upkeep {

// Only version 0.4 has written drafts for tenants.
enum class DraftKind : uint8_t { graph, partitions, tenants };
DraftKind kind_of_draft(const storage::SegmentRecord& draft);

// Whether a build of a graph writes a draft now. It has linked `linked` nodes, of which the last
// draft or graph has `saved`. `ends`: the build has to stop. The drafts of a build from scratch are
// together at most three times as large as one of the whole graph.
bool is_draft_due(const dense::Sizes& sizes, uint64_t saved, uint64_t linked, bool ends);

// Return nothing if the vector has no draft of this kind, or if it is damaged.
base::Result<std::optional<dense::GraphState>> open_graph_draft(const Host& host,
                                                                const Current& vector);
std::shared_ptr<const cells::CellFile> open_partition_draft(const Host& host,
                                                            const Current& vector);

// Registers a finished file as the draft. `record` has its identity, and may have a checkpoint.
base::Status enter_draft(NewFile& file, storage::SegmentRecord record);

}  // namespace grape::index::upkeep
