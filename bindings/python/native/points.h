// Converts the points of a reply to Python objects.
#pragma once

#include "bindings/python/native/python.h"

namespace grape::python {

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
