// Recognises variables that a shell or a template should have replaced by a secret. Thread-safe: a
// pure function.
#pragma once

#include <string_view>

namespace grape::net::server::settings {

// Whether the text contains `${NAME}`, or is `$NAME`, `%NAME%`, `$(command)`, `{{ name }}` or a
// command in backticks. Other uses of these characters are common in generated passwords.
bool has_placeholder(std::string_view text);

}  // namespace grape::net::server::settings
