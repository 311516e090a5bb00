// Text generated from the command table: help, man page and shell completions. Thread-safe: no
// shared state.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "tools/grape/syntax/command.h"

namespace grape::cli::pages {

std::string help_text(std::span<const syntax::Command> commands);
std::string help_text(const syntax::Command& command);
// Returns the man page in mdoc format.
std::string man_page(std::span<const syntax::Command> commands);
// `shell` is bash, zsh or fish.
std::string completions(std::span<const syntax::Command> commands, std::string_view shell);

// Examples for the help of the whole program.
std::span<const syntax::Example> first_steps();

}  // namespace grape::cli::pages
