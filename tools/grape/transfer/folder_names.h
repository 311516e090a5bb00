// Passages name their folder as it was typed, such as `docs`, so that a project can move. Their
// field `origin` has its absolute path, which tells two folders of the same name apart.
// Not thread-safe.
#pragma once

#include <functional>
#include <string>

#include "tools/grape/requests/session.h"

namespace grape::cli::transfer {

std::string absolute_folder(const std::string& path);
// Whether an import of `path` must use its absolute path, because it could otherwise replace or
// delete the passages of another folder. `hash_of_file` returns what the field `hash` would be.
bool is_name_taken(const std::string& path, requests::Session& session,
                   const std::function<std::string(const std::string&)>& hash_of_file);

}  // namespace grape::cli::transfer
