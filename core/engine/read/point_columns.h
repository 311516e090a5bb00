// Reads a list of points column by column from payload indexes, without making a ReplyPoint for
// each. Not thread-safe: belongs to one request.
#pragma once

#include "core/engine/read/reply_points.h"

namespace grape::engine::read {

// Returns the same points as read_list(), or nothing if the list needs stored payloads or vectors.
// Returns Code::limit if the points are too large for one reply.
base::Result<std::optional<reply::PointColumns>> read_columns(const snapshot::Services& services,
                                                              const PointList& list);

}  // namespace grape::engine::read
