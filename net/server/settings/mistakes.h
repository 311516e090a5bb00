// Recognises misspelt and misplaced settings for keys, TLS, encryption, audit logs, archives and
// buckets. The server ignores other unknown settings, which may be meant for Qdrant. Messages never
// contain a value. Thread-safe: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "net/server/settings/table.h"

namespace grape::net::server::settings {

// Whether an unknown key, or its value, seems to ask for a protection.
bool is_meant_as_protection(std::string_view key, std::string_view text);
// Returns the error for an unknown key, with the most similar setting.
base::Status unknown_setting(std::string_view key);
// Returns the protection that a variable without effect seems to set, as GRAPE_SERVICE_API_KEY
// does, or null.
const Setting* meant_by_variable(std::string_view name);

}  // namespace grape::net::server::settings
