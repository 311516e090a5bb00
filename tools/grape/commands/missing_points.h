// Copies the points that a collection lacks from another one, for `grape restore --missing`.
#pragma once

#include "tools/grape/requests/session.h"

namespace grape::cli::commands {

// `filter` is the result of requests::filter_member(). Points that exist in `to` stay as they are,
// also if they are written meanwhile. Returns how many were missing. If `to` lacks the shard key of
// some points, it copies the others and then throws a Failure. `from` must be a temporary copy,
// because this changes it.
uint64_t copy_missing(requests::Session& session, const std::string& from, const std::string& to,
                      const std::string& filter);

}  // namespace grape::cli::commands
