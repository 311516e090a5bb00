// Files: the static files below /dashboard, which are Grape's own page or those of a directory.
// They are all in memory, so no path from a client reaches the file system.
// Thread-safe: constant after load().
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/base/status.h"
#include "net/server/http/message.h"

namespace grape::net::server::dashboard {

class Files {
  public:
    // With an empty `directory`, uses Grape's own page.
    base::Status load(const std::string& directory);
    // Returns nothing if there is no such file.
    std::optional<http::Response> find(std::string_view path) const;

  private:
    std::map<std::string, std::string, std::less<>> contents_;  // by relative path
    bool is_own_ = false;
};

}  // namespace grape::net::server::dashboard
