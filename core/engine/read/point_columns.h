// Reads a list of points column by column, which is the fastest way if payload indexes have all
// that it asks for. Not thread-safe: belongs to one request.
#pragma once

#include "core/engine/read/reply_points.h"

namespace grape::engine::read {

// Returns nothing if the list needs payloads or vectors. Otherwise it has the points and the errors
// of read_list().
base::Result<std::optional<reply::PointColumns>> read_columns(const snapshot::Services& services,
                                                              const PointList& list);

}  // namespace grape::engine::read
