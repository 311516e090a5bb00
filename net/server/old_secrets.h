// Versions up to 0.5 took a text such as `${KEY}` as a passphrase or as the token of a cluster.
// This module recognises their data, so that it still opens. Thread-safe: no shared state.
#pragma once

#include <string>

#include "net/server/settings/settings.h"

namespace grape::net::server {

// See settings::Sources::is_stored_secret.
bool is_stored_secret(const settings::Settings& settings, std::string settings::Settings::*secret,
                      bool can_be_expanded);
// A node stores nothing about its token. So unless a token is such a text, this marks the directory
// of a node, which never accepts one afterwards.
base::Status mark_real_token(const settings::Settings& settings);

}  // namespace grape::net::server
