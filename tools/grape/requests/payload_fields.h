// Finds out which payload fields the points of a collection have, by reading some of the points.
// Not thread-safe: uses a Session.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "tools/grape/requests/session.h"

namespace grape::cli::requests {

constexpr const char* kSampledPoints = "100";

// Returns the names of the fields of the first points.
std::vector<std::string> field_names(Session& session);
// Returns the first key of a path such as a.b, a[] or "a b".c.
std::string first_key(const std::string& path);
// Reads the first points that have a value at `path`. Returns the types of index that fit these
// values: bool, integer, float, keyword or geo; or "object" for objects, which have no index.
std::set<std::string> index_types(const std::string& path, Session& session);
// Returns the path of a key, which needs quotes if it has a dot or a space.
std::string path_of_key(const std::string& key);

}  // namespace grape::cli::requests
