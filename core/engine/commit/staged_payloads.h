// StagedPayloads: the payloads of a shard that a staged commit changes again and again. They are
// kept as drafts, and are encoded only when something reads them.
//
// Invariant: the commit has already written the payload of each row with a draft, and the two
// differ only below `changed_keys`. Not thread-safe: belongs to the staged commit.
#pragma once

#include <map>
#include <set>

#include "core/payload/payload_draft.h"
#include "core/query/filter.h"

namespace grape::engine::commit {

struct StagedPayloads {
    std::map<uint32_t, payload::PayloadDraft> drafts;  // by row
    std::set<std::string> changed_keys;                // of the top level
    uint64_t bytes = 0;                                // sum of bytes_max() of the drafts

    // Removes the draft of a row and returns it, if there is one.
    std::optional<payload::PayloadDraft> take(uint32_t row);
    void keep(uint32_t row, payload::PayloadDraft draft);
    // Returns false if the filter has the same result for the written payloads as for the drafts.
    bool may_affect(const query::Filter& filter) const;
};

}  // namespace grape::engine::commit
