// Converts the points of a reply to Python objects.
#pragma once

#include <array>

#include "bindings/python/native/python.h"

namespace grape::fb {
struct PointId;
struct Points;
struct Uuid;
}  // namespace grape::fb

namespace grape::python {

std::array<char, 36> uuid_text(const fb::Uuid& uuid);
Ref make_id(const fb::PointId& id);
Ref make_id(const fb::Points& points, uint32_t i);
// `reply` is where the reply with the points begins.
Ref make_vector_columns(const fb::Points& points, const char* reply);

// Returns the lists of points in a reply, and the id of the next page. _native.pyi describes the
// result. Returns nothing if an exception was raised.
Ref read_points(const grape_buffer& reply);
// Returns the groups in a reply, in the same way.
Ref read_groups(const grape_buffer& reply);
// Returns the hits in the reply to one search, without their vectors.
Ref read_hits(const grape_buffer& reply);
// Returns the ids and scores of a batch of searches as columns.
Ref read_arrays(const grape_buffer& reply);

}  // namespace grape::python
