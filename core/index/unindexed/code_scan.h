// scan_codes(): compares a query with a list of codes (graph/graph_code.h), and computes exact
// scores only for vectors that may be results. Rounding hides about one result in a thousand (see
// CodeScale::reach()).
// Thread-safe if concurrent calls use different heaps and row tests.
#pragma once

#include <vector>

#include "core/index/flat_search.h"
#include "core/index/graph/graph_blocks.h"
#include "core/index/graph/graph_code.h"

namespace grape::index::unindexed {

// The codes of some vectors of a segment.
struct CodeList {
    std::vector<uint32_t> positions;  // ascending
    graph::AlignedBytes codes;
    bool comparable = true;  // false if CodeScale::encode() returned false

    size_t heap_bytes() const { return positions.capacity() * sizeof(uint32_t) + codes.size(); }
};

struct CodeQuery {
    // `query` must come from vector::encode_query().
    CodeQuery(const graph::GraphShape& shape, const graph::CodeScale& code_scale,
              const void* query);
    // Returns the largest code distance at which a vector may still be a result.
    uint32_t limit(const TopK& top) const;

    const graph::CodeScale& scale;
    const vector::codes::CodeDistances kernel;
    graph::AlignedBytes code;
    graph::CodeScale::QueryFacts facts;
};

// Adds the nearest vectors of the list to the query's heap, except deleted and indexed ones.
base::Status scan_codes(const SegmentView& segment, const CodeList& list, const CodeQuery& coded,
                        const FlatShape& shape, const FlatQuery& query);

}  // namespace grape::index::unindexed
