// Reads the points of a reply, after all their rows are known. So a reply that would be too large
// is refused before it is built. Not thread-safe: belongs to one request.
#pragma once

#include <functional>
#include <span>

#include "core/engine/read/shard_reader.h"

namespace grape::engine::read {

// Points of one shard, and the parts of them to return.
struct PointList {
    const ShardReader& reader;
    const request::WithPayload& with_payload;
    const request::WithVectors& with_vectors;
    std::vector<uint32_t> rows = {};
};

// Adds an empty point to the reply, for the next row of a list.
using AddPoint = std::function<reply::ReplyPoint&(size_t list)>;

// Fills a point from `add` for each row, in order, and reserves their memory in their readers.
// Returns Code::limit if they are too large for one reply.
base::Status read_lists(const snapshot::Services& services, std::span<const PointList> lists,
                        const AddPoint& add);
base::Result<std::vector<reply::ReplyPoint>> read_list(const snapshot::Services& services,
                                                       const PointList& list);

}  // namespace grape::engine::read
