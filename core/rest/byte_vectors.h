// Qdrant drops the fractions of `uint8` elements and clamps them to the range from 0 to 255, where
// Grape's own requests refuse them. A vector that would lose its content is left as it is, and so
// refused. Thread-safe: no shared state.
#pragma once

#include "core/rest/rest.h"

namespace grape::rest {

// Runs the request. If it is invalid and has such elements, clamps them and runs it again. So valid
// requests need not look up their collections.
base::Result<reply::Reply> execute_with_clamping(request::Request&& request,
                                                 const Execute& execute);
// Clamps the elements without running the request. Returns whether one has changed.
bool clamp_bytes(request::RequestBody& body, const Execute& execute);

}  // namespace grape::rest
