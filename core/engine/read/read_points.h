// Reads points from one snapshot: get, scroll by id, count. Thread-safe: only reads the snapshot,
// which the caller keeps pinned.
#pragma once

#include "core/engine/read/read_view.h"
#include "core/engine/snapshot/services.h"
#include "core/reply/replies.h"

namespace grape::engine::read {

base::Result<reply::PointsReply> get_points(const snapshot::Services& services,
                                            const ReadView& view,
                                            const request::GetPoints& request);
base::Result<reply::ScrollReply> scroll_points(const snapshot::Services& services,
                                               const ReadView& view,
                                               const request::ScrollPoints& request);
base::Result<reply::CountReply> count_points(const snapshot::Services& services,
                                             const ReadView& view,
                                             const request::CountPoints& request);

}  // namespace grape::engine::read
