// The table of all commands: their arguments, options, help texts and functions. Immutable.
#pragma once

#include <span>
#include <string>

#include "tools/grape/syntax/command.h"

namespace grape::cli {

// The commands that help, the man page and the completions show.
std::span<const syntax::Command> listed_commands();
// Throws Failure(Exit::usage) if there is no such command.
const syntax::Command& known_command(const std::string& name);

}  // namespace grape::cli
