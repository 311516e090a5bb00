// Passages name their folder as it was typed, such as `docs`, so that a project can move. Their
// field `origin` has its absolute path, which tells two folders of the same name apart.
// Not thread-safe.
#pragma once

#include <string>

#include "tools/grape/requests/session.h"

namespace grape::cli::transfer {

std::string absolute_folder(const std::string& path);
// Whether an import of `path` must use its absolute path, because it could otherwise replace or
// delete the passages of another folder.
bool is_name_taken(const std::string& path, requests::Session& session);

}  // namespace grape::cli::transfer
