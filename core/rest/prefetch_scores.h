// Finds the scores that the results of a search had in its prefetches, by running these again.
// Thread-safe: no shared state.
#pragma once

#include <vector>

#include "core/base/json.h"
#include "core/rest/rest.h"

namespace grape::rest {

// Returns the member `prefetch` of each point of `found`, or nothing if there are no prefetches. A
// random sample cannot be repeated, so a search with one runs again, and replaces `found`.
base::Result<std::vector<base::JsonValue>> find_prefetch_scores(request::QueryPoints search,
                                                                reply::QueryReply& found,
                                                                uint64_t timeout_s,
                                                                const Execute& execute);

}  // namespace grape::rest
