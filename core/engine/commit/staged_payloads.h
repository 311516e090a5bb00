// StagedPayloads: the payloads of a shard that a staged commit changes again and again. They are
// kept as drafts, and are encoded only when something reads them. For a filter, an excerpt with the
// values that it tests is enough.
//
// Invariant: the commit has already written a payload for each row with a draft. It is an excerpt,
// or differs from the draft only below `changed_keys`.
// Not thread-safe: belongs to the staged commit.
#pragma once

#include <map>
#include <set>

#include "core/payload/payload_draft.h"
#include "core/query/filter.h"

namespace grape::engine::commit {

struct StagedPayloads {
    std::map<uint32_t, payload::PayloadDraft> drafts;  // by row
    // The rows that are written as excerpts, with the bytes of those since their last change.
    std::map<uint32_t, uint64_t> excerpts;
    std::set<std::string> changed_keys;  // of the top level
    uint64_t bytes = 0;                  // sum of bytes_max() of the drafts

    // Removes the draft of a row and returns it, if there is one. The caller must then keep() or
    // forget() the row.
    std::optional<payload::PayloadDraft> take(uint32_t row);
    void keep(uint32_t row, payload::PayloadDraft draft);
    void forget(uint32_t row);
    // Returns the rows that must be written before a filter reads these paths.
    std::vector<uint32_t> rows_to_write(const payload::PathTree& paths);
    // Returns nothing if the whole payload is cheaper: its excerpts have added up to half its size.
    std::optional<std::string> excerpt(uint32_t row, const payload::PathTree& paths);
};

// Adds the paths of the values that the filter tests.
void add_paths(const query::Filter& filter, payload::PathTree& paths);

}  // namespace grape::engine::commit
