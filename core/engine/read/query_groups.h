// Searches whose results are grouped by a payload field.
// Thread-safe: only reads the pinned snapshot.
#pragma once

#include "core/engine/read/shard_reader.h"

namespace grape::engine::read {

base::Result<reply::GroupsReply> query_groups(const snapshot::Services& services,
                                              const ReadView& view,
                                              const request::QueryGroups& request);

// Returns the groups of a point: the strings and integers at the path, each once.
std::vector<query::MatchScalar> group_values(std::string_view payload,
                                             const payload::JsonPath& path);
// Returns the id that `with_lookup` reads for a group, or nothing if no point can have it.
std::optional<payload::PointId> id_of_group(const query::MatchScalar& value);

}  // namespace grape::engine::read
