// Prints the points of a reply. Not thread-safe: belongs to the thread of the Output.
#pragma once

#include <string>
#include <vector>

#include "tools/grape/support/json.h"
#include "tools/grape/support/output.h"
#include "tools/grape/syntax/arguments.h"

namespace grape::cli::commands {

// The `matches_key` of a search whose words are to be marked.
inline constexpr std::string_view kMatchesKey = "\nmatches";

// Returns the request members that select payload and vectors, from --payload and --vectors.
std::string wanted_parts(const syntax::Arguments& arguments);

// Prints points as JSON lines, or on a terminal as a table with a column for each payload field.
void print_points(const syntax::Arguments& arguments, const std::vector<support::Json>& points,
                  support::Output& out);
// Like print_points(), but on a terminal each point is a list of all its fields, which are not
// shortened.
void print_whole_points(const std::vector<support::Json>& points, support::Output& out);

}  // namespace grape::cli::commands
