// Finds the groups of a search (docs/design/0019). After the first round, it searches only points
// that can still change the result, until all groups are full or no such points are left.
// Thread-safe: no shared state.
#pragma once

#include "core/engine/read/rounds.h"

namespace grape::engine::read {

struct FoundGroup {
    query::MatchScalar value;
    std::vector<RoundHit> hits;  // best first, and at least one
};

// Replaces `out` by the groups of a point that the latest round has found, each once.
using GroupsOfHit =
    std::function<base::Status(const RoundHit&, std::vector<query::MatchScalar>& out)>;

// Returns the groups in the order of their best points. `has_index`: the field has one, which makes
// further rounds cheap.
base::Result<std::vector<FoundGroup>> find_groups(const request::QueryGroups& request,
                                                  const RunRound& run, const GroupsOfHit& groups_of,
                                                  bool has_index = false);

}  // namespace grape::engine::read
