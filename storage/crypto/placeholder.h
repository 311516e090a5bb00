// Recognises variables that a shell or a template should have replaced by a secret. Anyone can
// guess such a text. Thread-safe: pure functions.
#pragma once

#include <string_view>

#include "core/base/status.h"

namespace grape::storage::crypto {

// Whether the text contains `${NAME}`, `$(NAME)` or `{{ name }}`, or has a form such as `$NAME`,
// `%NAME%`, `<name>` or a command in backticks. Other uses of these characters are common in
// generated passwords.
bool has_placeholder(std::string_view text);
// Refuses a passphrase with a placeholder. Existing data must still open with such a key, so this
// is only for a key that a user chooses for new data.
base::Status check_new_key(std::string_view user_key);

}  // namespace grape::storage::crypto
