// Finds the stored ids (request/shard_keys.h) that the ids of a request can stand for.
// Thread-safe: no shared state.
#pragma once

#include <span>

#include "core/rest/rest.h"

namespace grape::rest {

// Returns each id with each tag, in this order. An id that is too long for a tag is left out.
std::vector<payload::PointId> stored_ids(std::span<const payload::PointId> ids,
                                         std::span<const std::string> tags);
// Returns a condition for the points with these ids and one of the tags.
query::HasId has_stored_id(std::span<const payload::PointId> ids,
                           std::span<const std::string> tags);
// The same for all tags, with one entry for each id. Only reads can use it.
query::HasId has_id_in_any_key(std::span<const payload::PointId> ids);
// As stored_ids(), but if these are many, it leaves out those without a point. One remains for each
// id, so that strict mode counts it. `tags` must be sorted.
base::Result<std::vector<payload::PointId>> candidates_of(const std::string& collection,
                                                          std::span<const payload::PointId> ids,
                                                          const request::ShardKeys& keys,
                                                          std::span<const std::string> tags,
                                                          const Execute& execute);
// Returns one stored id for each id: that of the first tag with a point, or else one without a
// point.
base::Result<std::vector<payload::PointId>> first_stored_ids(const std::string& collection,
                                                             std::span<const payload::PointId> ids,
                                                             const request::ShardKeys& keys,
                                                             std::span<const std::string> tags,
                                                             const Execute& execute);

}  // namespace grape::rest
