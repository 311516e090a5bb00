// The table of all commands: their arguments, options, help texts and functions. Immutable.
#pragma once

#include <span>
#include <string>

#include "tools/grape/syntax/command.h"

namespace grape::cli {

std::span<const syntax::Command> all_commands();
// Throws Failure(Exit::usage) if there is no such command.
const syntax::Command& known_command(const std::string& name);

}  // namespace grape::cli
