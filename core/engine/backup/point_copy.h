// PointCopy: reads the points of a collection in pages of a few MiB, and passes them on. Restores,
// snapshots of clusters and copies between shard keys use it.
// Not thread-safe: belongs to one copy.
#pragma once

#include <functional>
#include <span>

#include "core/reply/reply.h"
#include "core/request/request.h"

namespace grape::engine::backup {

using CopiedPoints = std::vector<reply::ReplyPoint>;

struct PointCopy {
    std::function<base::Result<reply::ReplyBody>(request::RequestBody)> source;
    std::string collection;  // in the source
    // Gets each page that has points. After Code::limit or Code::nomem it must have had no effect,
    // and gets the points again in smaller pages.
    std::function<base::Status(CopiedPoints)> write;
    // Called before each page. An error ends the copy.
    std::function<base::Status()> check = [] { return base::Status(); };
    size_t page_points_max = 1024;
    size_t page_points = 1;  // follows the size of the points, which is not known at first

    base::Status copy_all();
    // Skips the ids that the source lacks.
    base::Status copy(std::span<const payload::PointId> ids);
};

request::UpsertPoints upsert_of(std::string collection, CopiedPoints points);

}  // namespace grape::engine::backup
