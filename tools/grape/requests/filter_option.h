// Reads the options --where and --filter. Not thread-safe: may read stdin.
#pragma once

#include <string>

#include "tools/grape/requests/session.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/output.h"
#include "tools/grape/syntax/arguments.h"

namespace grape::cli::requests {

// Returns `,"filter":{...}`, to be appended to other members of a request, or an empty string
// without one of the options.
std::string filter_member(const syntax::Arguments& arguments);
// Reads the points that a write changes: the arguments ID, a filter, or --all. Exactly one of them
// is required. Returns the member `points` or `filter` of the request.
std::string chosen_points(const syntax::Arguments& arguments);
// The error for a filter of a write that matches all points.
support::Failure matches_all_points(const syntax::Arguments& arguments);

// If --where or the argument FIELD names fields that do not seem to exist, says so and suggests
// similar ones. Also names fields whose values have another type than --where compares them with.
// For commands that have found nothing.
void hint_at_fields(const syntax::Arguments& arguments, Session& session,
                    const support::Output& out);

}  // namespace grape::cli::requests
